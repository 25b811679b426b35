package delivery

import (
	"context"
	"errors"
	"os/exec"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	snstypes "github.com/aws/aws-sdk-go-v2/service/sns/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/sqstest"
	"github.com/deliverylint/deliverylint/test/servers"
)

// This file tests sqstest with clients inside the test process, on a moto that the test binary starts.

func sqsCases() []testCase {
	return []testCase{
		{name: "sqs in-process", test: testOrdersOnSNS(true)},
		{name: "sqs in-process without Failed", test: testOrdersOnSNS(false), only: "^message_1$/^failure_at_publish", fails: `orders.fifo never gets`},
	}
}

func TestQueuesOfSQSInProcess(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("moto_server"); err != nil {
		servers.Moto(t) // skips or fails, as for any missing server
		t.Skip("no moto")
	}
	runCases(t, sqsCases(), false, "DELIVERYTEST_SQS=")
}

// testOrdersOnSNS returns the test of a handler that publishes two events for each order in one batch.
func testOrdersOnSNS(readsFailed bool) func(*testing.T) {
	start := func(p *deliverytest.Process) (deliverytest.Handler[string], error) {
		endpoint := aws.String(sqstest.URL(p))
		queues := sqs.New(sqs.Options{BaseEndpoint: endpoint, Region: "us-east-1", Credentials: aws.AnonymousCredentials{}})
		topics := sns.New(sns.Options{BaseEndpoint: endpoint, Region: "us-east-1", Credentials: aws.AnonymousCredentials{}, RetryMaxAttempts: 1})
		arn, err := createOrders(context.Background(), queues, topics)
		return func(ctx context.Context, order string) error {
			in := &sns.PublishBatchInput{TopicArn: arn}
			for _, event := range []string{order + "-placed", order + "-paid"} {
				in.PublishBatchRequestEntries = append(in.PublishBatchRequestEntries, snstypes.PublishBatchRequestEntry{
					Id: &event, Message: &event, MessageGroupId: &order,
					MessageAttributes: map[string]snstypes.MessageAttributeValue{"kind": {DataType: aws.String("String"), StringValue: aws.String("order")}},
				})
			}
			out, err := topics.PublishBatch(ctx, in)
			if err == nil && len(out.Failed) > 0 && readsFailed {
				return errors.New(*out.Failed[0].Message)
			}
			return err
		}, err
	}
	return func(t *testing.T) { deliverytest.Service[string]{Start: start}.Messages(t, "o1") }
}

// createOrders creates a FIFO topic with a subscribed queue, as a service does that relies on the types of
// the SDK's errors.
func createOrders(ctx context.Context, queues *sqs.Client, topics *sns.Client) (arn *string, err error) {
	name := aws.String("orders.fifo")
	if _, err := topics.GetTopicAttributes(ctx, &sns.GetTopicAttributesInput{TopicArn: aws.String("arn:aws:sns:us-east-1:1:none")}); !errors.As(err, new(*snstypes.NotFoundException)) {
		return nil, errors.Join(errors.New("a missing topic gives another error"), err)
	}
	topic, err := topics.CreateTopic(ctx, &sns.CreateTopicInput{Name: name, Attributes: map[string]string{"FifoTopic": "true", "ContentBasedDeduplication": "true"}})
	if err != nil {
		return nil, err
	}
	if _, err := queues.GetQueueUrl(ctx, &sqs.GetQueueUrlInput{QueueName: name}); !errors.As(err, new(*types.QueueDoesNotExist)) {
		return topic.TopicArn, err // an earlier process has created the queue
	}
	queue, err := queues.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: name, Attributes: map[string]string{"FifoQueue": "true"}})
	if err != nil {
		return nil, err
	}
	described, err := queues.GetQueueAttributes(ctx, &sqs.GetQueueAttributesInput{QueueUrl: queue.QueueUrl, AttributeNames: []types.QueueAttributeName{"QueueArn"}})
	if err != nil {
		return nil, err
	}
	_, err = topics.Subscribe(ctx, &sns.SubscribeInput{TopicArn: topic.TopicArn, Protocol: aws.String("sqs"), Endpoint: aws.String(described.Attributes["QueueArn"])})
	return topic.TopicArn, err
}

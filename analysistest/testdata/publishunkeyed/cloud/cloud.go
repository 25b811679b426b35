package cloud

import (
	"context"

	"cloud.google.com/go/pubsub/v2"
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
	"github.com/google/uuid"
)

func wrongPriceChanged(ctx context.Context, p *pubsub.Publisher, body []byte) {
	p.Publish(ctx, &pubsub.Message{Data: body}) // want no-key "sets no ordering key"
}

func rightPriceChanged(ctx context.Context, p *pubsub.Publisher, id string) {
	p.Publish(ctx, &pubsub.Message{OrderingKey: id}) // verdict keyed
}

func wrongNoGroup(ctx context.Context, c *sqs.Client, body *string) {
	c.SendMessageBatch(ctx, &sqs.SendMessageBatchInput{ // want no-key "sets no ordering key"
		QueueUrl: aws.String("orders.fifo"),
		Entries:  []types.SendMessageBatchRequestEntry{{MessageBody: body}},
	})
}

func wrongRandomGroup(ctx context.Context, c *sqs.Client) {
	c.SendMessage(ctx, &sqs.SendMessageInput{ // want per-message-key "new key"
		QueueUrl:       aws.String("order-updated.fifo"),
		MessageGroupId: aws.String(uuid.NewString()),
	})
}

func rightGroup(ctx context.Context, c *sqs.Client, id string) {
	c.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: aws.String("orders.fifo"), MessageGroupId: &id}) // verdict keyed
}

func rightStandardQueue(ctx context.Context, c *sqs.Client) {
	c.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: aws.String("order-updated")}) // verdict order-not-needed
}

// Command sqs runs the service parcels on SQS and SNS. It ignores its address, and connects to the real
// host names.
//
// A variant is a list of words with hyphens between them, such as "fifo-randomid".
package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log"
	"os"
	"slices"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/sns"
	snstypes "github.com/aws/aws-sdk-go-v2/service/sns/types"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/deliverylint/deliverylint/test/delivery/parcels"
)

var (
	words  = strings.Split(parcels.Variant, "-")
	ctx    = context.Background()
	queues *sqs.Client
	topics *sns.Client
)

func is(word string) bool { return slices.Contains(words, word) }

func queueURL(name string) *string {
	if is("fifo") {
		name += ".fifo"
	}
	return aws.String("https://sqs.eu-west-1.amazonaws.com/111122223333/" + name)
}

// checkEnvironment ends the program before the SDK could look for real credentials.
func checkEnvironment() {
	for name, want := range map[string]string{
		"AWS_ACCESS_KEY_ID": "made-up-key", "AWS_SECRET_ACCESS_KEY": "made-up-secret", "AWS_EC2_METADATA_DISABLED": "true",
		"AWS_REGION": "us-east-1", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
	} {
		if os.Getenv(name) != want {
			log.Fatalf("the test has not supplied %s", name)
		}
	}
}

func main() {
	checkEnvironment()
	settings := parcels.Must(config.LoadDefaultConfig(ctx, config.WithRegion("eu-west-1")))
	if is("localstack") {
		settings.BaseEndpoint = aws.String("http://localstack.test:4566")
	}
	queues, topics = sqs.NewFromConfig(settings), sns.NewFromConfig(settings)
	if is("localstack") {
		parcels.Must(queues.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: aws.String("scans")}))
		parcels.Must(queues.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: aws.String("notices")}))
	}
	if is("fifo") {
		parcels.Variant = "no-guard" // the scans of a parcel come in order
	}
	if is("rereads") {
		go consume("notices", func([]byte) error { return errors.New("the printer is missing") })
	}
	handle := parcels.Handler(publish)
	consume("scans", func(body []byte) error {
		if is("sns") {
			var envelope struct{ Message string }
			json.Unmarshal(body, &envelope) // the handler drops an empty message
			body = []byte(envelope.Message)
		}
		if is("strict") && !json.Valid(body) {
			return errors.New("the scan is unreadable")
		}
		return handle(body)
	})
}

func consume(queue string, handle func(body []byte) error) {
	batchSize := int32(10)
	if is("strict") {
		batchSize = 1 // an unreadable scan would take its whole batch to the dead letters
	}
	for parcels.Running.Err() == nil {
		got, err := queues.ReceiveMessage(parcels.Running, &sqs.ReceiveMessageInput{QueueUrl: queueURL(queue), MaxNumberOfMessages: batchSize, WaitTimeSeconds: 20})
		if errors.As(err, new(*types.QueueDoesNotExist)) {
			log.Fatal(err)
		} else if err != nil {
			continue
		}
		isBlocked := false // the rest of a FIFO batch must wait for a message that has failed
		for _, m := range got.Messages {
			isDone := !isBlocked && handle([]byte(*m.Body)) == nil
			isBlocked = !isDone && is("fifo") && !is("continues")
			switch {
			case isDone, is("resends") && resend(queue, *m.Body) == nil:
				queues.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: queueURL(queue), ReceiptHandle: m.ReceiptHandle})
			case is("waits"): // for the visibility timeout
			default:
				queues.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{QueueUrl: queueURL(queue), ReceiptHandle: m.ReceiptHandle})
			}
		}
	}
}

// resend retries a message by sending it to its own queue with a delay.
func resend(queue, body string) error {
	if is("garbled") {
		body = "retry: " + body
	}
	_, err := queues.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: queueURL(queue), MessageBody: &body, DelaySeconds: 60})
	if is("careless") {
		return nil
	}
	return err
}

func publish(id string, body []byte) error {
	text := aws.String(string(body))
	switch {
	case is("sns"):
		out, err := topics.PublishBatch(ctx, &sns.PublishBatchInput{
			TopicArn:                   aws.String("arn:aws:sns:eu-west-1:111122223333:notices"),
			PublishBatchRequestEntries: []snstypes.PublishBatchRequestEntry{{Id: &id, Message: text}},
		})
		if err == nil && len(out.Failed) > 0 && !is("careless") {
			return errors.New(*out.Failed[0].Message)
		}
		return err
	case is("batch"):
		out, err := queues.SendMessageBatch(ctx, &sqs.SendMessageBatchInput{
			QueueUrl: queueURL("notices"), Entries: []types.SendMessageBatchRequestEntry{{Id: &id, MessageBody: text}},
		})
		if err == nil && len(out.Failed) > 0 && !is("careless") {
			return errors.New(*out.Failed[0].Message)
		}
		return err
	}
	in := &sqs.SendMessageInput{QueueUrl: queueURL("notices"), MessageBody: text}
	if is("fifo") {
		var scan struct{ Parcel string }
		json.Unmarshal(body, &scan) // the handler has read it
		in.MessageGroupId, in.MessageDeduplicationId = &scan.Parcel, &id
		switch {
		case is("randomgroup"):
			in.MessageGroupId = aws.String(rand.Text())
		case is("randomid"):
			in.MessageDeduplicationId = aws.String(rand.Text())
		case is("parcelid"):
			in.MessageDeduplicationId = &scan.Parcel
		}
	}
	_, err := queues.SendMessage(ctx, in)
	return err
}

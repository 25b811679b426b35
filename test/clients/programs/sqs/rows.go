// Package sqs holds the rows for the SQS client of aws-sdk-go-v2.
package sqs

import (
	"context"
	"errors"
	"log"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"

	"github.com/deliverylint/deliverylint/test/clients/programs/env"
	"github.com/deliverylint/deliverylint/test/clients/programs/store"
)

// Connect returns a client of the server at that address. It looks for no credentials.
func Connect(address string) *sqs.Client {
	return sqs.New(sqs.Options{
		Region:       "us-east-1",
		BaseEndpoint: aws.String("http://" + address),
		Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: "test", SecretAccessKey: "test"}, nil
		}),
	})
}

// DeleteAfter deletes after the work, and leaves a failed message to its visibility timeout.
func DeleteAfter(ctx context.Context) error {
	const topic = "sqs-DeleteAfter"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			if err := store.Save(ctx, *m.Body); err != nil {
				log.Print(err)
				continue
			}
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
		}
	}
}

// DeleteBefore deletes before the work.
func DeleteBefore(ctx context.Context) error {
	const topic = "sqs-DeleteBefore"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
			if err := store.Save(ctx, *m.Body); err != nil {
				return err
			}
		}
	}
}

// DeleteLogged deletes after a failure that it has logged.
func DeleteLogged(ctx context.Context) error {
	const topic = "sqs-DeleteLogged"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			if err := store.Save(ctx, *m.Body); err != nil {
				log.Print(err)
			}
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
		}
	}
}

// ReleaseFailed makes a failed message visible at once.
func ReleaseFailed(ctx context.Context) error {
	const topic = "sqs-ReleaseFailed"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			if err := store.Save(ctx, *m.Body); err != nil {
				if _, err := client.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
					return err
				}
				continue
			}
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
		}
	}
}

// ExtendThenDelete shows that a longer visibility timeout does not keep a message that is then deleted.
func ExtendThenDelete(ctx context.Context) error {
	const topic = "sqs-ExtendThenDelete"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			if _, err := client.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle, VisibilityTimeout: 5}); err != nil {
				return err
			}
			if err := store.Save(ctx, *m.Body); err != nil {
				log.Print(err)
			}
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
		}
	}
}

// DeleteBatchOfDone deletes the messages that have succeeded in one batch.
func DeleteBatchOfDone(ctx context.Context) error {
	const topic = "sqs-DeleteBatchOfDone"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		var done []types.DeleteMessageBatchRequestEntry
		for _, m := range in.Messages {
			if err := store.Save(ctx, *m.Body); err != nil {
				log.Print(err)
				continue
			}
			done = append(done, types.DeleteMessageBatchRequestEntry{Id: m.MessageId, ReceiptHandle: m.ReceiptHandle})
		}
		if len(done) > 0 {
			if _, err := client.DeleteMessageBatch(ctx, &sqs.DeleteMessageBatchInput{QueueUrl: aws.String(topic), Entries: done}); err != nil {
				return err
			}
		}
	}
}

// DeleteBatchOfAll adds a failed message to that batch too.
func DeleteBatchOfAll(ctx context.Context) error {
	const topic = "sqs-DeleteBatchOfAll"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		var done []types.DeleteMessageBatchRequestEntry
		for _, m := range in.Messages {
			if err := store.Save(ctx, *m.Body); err != nil {
				log.Print(err)
			}
			done = append(done, types.DeleteMessageBatchRequestEntry{Id: m.MessageId, ReceiptHandle: m.ReceiptHandle})
		}
		if len(done) > 0 {
			if _, err := client.DeleteMessageBatch(ctx, &sqs.DeleteMessageBatchInput{QueueUrl: aws.String(topic), Entries: done}); err != nil {
				return err
			}
		}
	}
}

// ForwardSend deletes after SendMessage.
func ForwardSend(ctx context.Context) error {
	const topic, output = "sqs-ForwardSend", "sqs-ForwardSend-out"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			if _, err := client.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: aws.String(output), MessageBody: m.Body}); err != nil {
				return err
			}
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
		}
	}
}

// ForwardBatch deletes after SendMessageBatch, if no entry has failed.
func ForwardBatch(ctx context.Context) error {
	const topic, output = "sqs-ForwardBatch", "sqs-ForwardBatch-out"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			entries := []types.SendMessageBatchRequestEntry{{Id: m.MessageId, MessageBody: m.Body}}
			out, err := client.SendMessageBatch(ctx, &sqs.SendMessageBatchInput{QueueUrl: aws.String(output), Entries: entries})
			if err != nil {
				return err
			}
			if len(out.Failed) > 0 {
				return errors.New("an entry is refused")
			}
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
		}
	}
}

// ForwardBatchUnread does not read the failed entries.
func ForwardBatchUnread(ctx context.Context) error {
	const topic, output = "sqs-ForwardBatchUnread", "sqs-ForwardBatchUnread-out"
	client := Connect(env.Broker)
	for {
		in, err := client.ReceiveMessage(ctx, &sqs.ReceiveMessageInput{QueueUrl: aws.String(topic), MaxNumberOfMessages: 10, WaitTimeSeconds: 1})
		if err != nil {
			return err
		}
		for _, m := range in.Messages {
			entries := []types.SendMessageBatchRequestEntry{{Id: m.MessageId, MessageBody: m.Body}}
			if _, err := client.SendMessageBatch(ctx, &sqs.SendMessageBatchInput{QueueUrl: aws.String(output), Entries: entries}); err != nil {
				return err
			}
			if _, err := client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: aws.String(topic), ReceiptHandle: m.ReceiptHandle}); err != nil {
				return err
			}
		}
	}
}

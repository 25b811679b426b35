// Package dynamooutbox is a transactional outbox for DynamoDB, meant to be copied into a
// service. Its table has the partition key Key, a string, and the sort key Version, a number.
package dynamooutbox

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/feature/dynamodb/attributevalue"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

// Destination names where this program's messages go, and Drain skips those with another. If it is empty,
// each program that has called Drain is its own. So set it, before you use this package, in programs that
// should send each other's messages.
var Destination string

// hasDrained is set once this process has called Drain.
var hasDrained atomic.Bool

// destination returns that of the messages which this process stores, or "" if any program may send them.
func destination() string {
	if Destination != "" || !hasDrained.Load() {
		return Destination
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Path != "" && info.Path != "command-line-arguments" {
		return info.Path
	}
	return filepath.Base(os.Args[0]) // it was built from a list of files
}

// checkClaimed returns an error if a message for another destination has waited for over a minute.
func checkClaimed(theirs string, storedAt time.Time) error {
	if time.Since(storedAt) < time.Minute {
		return nil
	}
	return fmt.Errorf("outbox: messages wait for the destination %q: start that program, or change their destination to %q", theirs, destination())
}

// A Message is an event about one entity. Key and Version identify it.
type Message struct {
	// Key names the entity, and Version increases with each of its messages.
	Key     string
	Version int64
	Topic   string
	Headers map[string]string
	Payload []byte
}

// A storedMessage is an item of the table.
type storedMessage struct {
	Message
	Destination string `dynamodbav:",omitempty"`
	StoredAt    time.Time
}

// An Outbox is a table of unsent messages.
type Outbox struct {
	Client *dynamodb.Client
	Table  string
	// Timeout limits each publish of Drain. Zero stands for 10 seconds.
	Timeout time.Duration
}

// Commit applies the changes and stores m, in one transaction.
func (o *Outbox) Commit(ctx context.Context, m Message, changes ...types.TransactWriteItem) error {
	item, err := attributevalue.MarshalMap(storedMessage{m, destination(), time.Now()})
	if err != nil {
		return err
	}
	put := &types.Put{TableName: &o.Table, Item: item, ConditionExpression: aws.String("attribute_not_exists(Version)")}
	_, err = o.Client.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{
		TransactItems: append(slices.Clip(changes), types.TransactWriteItem{Put: put}),
	})
	return err
}

// Drain publishes and deletes the stored messages. A message that fails holds back only
// the later ones with its key. publish must wait for the broker's confirmation, and return
// when its context ends. A deadline of ctx must leave room for a Timeout for each stalled key.
func (o *Outbox) Drain(ctx context.Context, publish func(context.Context, Message) error) error {
	hasDrained.Store(true)
	var failure error
	seen := map[string]bool{}
	for pages := dynamodb.NewScanPaginator(o.Client, &dynamodb.ScanInput{TableName: &o.Table}); pages.HasMorePages(); {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return err
		}
		for _, item := range page.Items {
			if key, ok := item["Key"].(*types.AttributeValueMemberS); ok && !seen[key.Value] {
				seen[key.Value] = true
				if err := o.drainKey(ctx, key, publish); err != nil {
					failure = err
				}
			}
		}
	}
	return failure
}

// drainKey uses a query because a scan does not promise any order.
func (o *Outbox) drainKey(ctx context.Context, key types.AttributeValue, publish func(context.Context, Message) error) error {
	pages := dynamodb.NewQueryPaginator(o.Client, &dynamodb.QueryInput{
		TableName:                 &o.Table,
		ConsistentRead:            aws.Bool(true),
		KeyConditionExpression:    aws.String("#key = :key"),
		ExpressionAttributeNames:  map[string]string{"#key": "Key"},
		ExpressionAttributeValues: map[string]types.AttributeValue{":key": key},
	})
	ours := destination()
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return err
		}
		for _, item := range page.Items {
			var m storedMessage
			if err := attributevalue.UnmarshalMap(item, &m); err != nil {
				return err
			}
			if m.Destination != ours && m.Destination != "" { // the key waits, since the other program may send to the same broker
				return checkClaimed(m.Destination, m.StoredAt)
			}
			attempt, cancel := context.WithTimeout(ctx, cmp.Or(o.Timeout, 10*time.Second))
			err := publish(attempt, m.Message)
			cancel()
			if err != nil {
				return err
			}
			id := map[string]types.AttributeValue{"Key": key, "Version": item["Version"]}
			if _, err := o.Client.DeleteItem(ctx, &dynamodb.DeleteItemInput{TableName: &o.Table, Key: id}); err != nil {
				return err
			}
		}
	}
	return nil
}

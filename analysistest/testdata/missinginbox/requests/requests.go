// Package requests describes its writes in the requests of DynamoDB and Elasticsearch.
package requests

import (
	"bytes"
	"context"
	"crypto/rand"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
	"github.com/elastic/go-elasticsearch/v8"
	"github.com/elastic/go-elasticsearch/v8/esapi"
	"github.com/hibiken/asynq"
)

type Worker struct {
	db     *dynamodb.Client
	search *elasticsearch.Client
}

func key(t *asynq.Task) map[string]types.AttributeValue {
	return map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: string(t.Payload())}}
}

func (w *Worker) Reserve(ctx context.Context, t *asynq.Task) error {
	_, err := w.db.UpdateItem(ctx, &dynamodb.UpdateItemInput{ // want no-dedupe "subtracts from stock"
		Key:                 key(t),
		UpdateExpression:    aws.String("SET seller = :s, stock = stock - :n"),
		ConditionExpression: aws.String("stock >= :n AND attribute_exists(notice_id)"),
	})
	return err
}

func (w *Worker) Credit(ctx context.Context, t *asynq.Task) error {
	_, err := w.db.UpdateItem(ctx, &dynamodb.UpdateItemInput{ // want no-dedupe "adds to balance"
		Key:              key(t),
		UpdateExpression: aws.String("ADD #balance :amount"),
	})
	return err
}

func (w *Worker) Tag(ctx context.Context, t *asynq.Task) error {
	_, err := w.db.UpdateItem(ctx, &dynamodb.UpdateItemInput{ // want no-dedupe "appends to tags"
		Key:              key(t),
		UpdateExpression: aws.String("SET tags = list_append(if_not_exists(tags, :none), :tag)"),
	})
	return err
}

// Rename assigns, and computes one attribute from another.
func (w *Worker) Rename(ctx context.Context, t *asynq.Task) error {
	_, err := w.db.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		Key:              key(t),
		UpdateExpression: aws.String("SET title = if_not_exists(title, :t), gross = net + :tax"),
	})
	return err
}

// CreditOnce excludes the items that it has changed.
func (w *Worker) CreditOnce(ctx context.Context, t *asynq.Task) error {
	_, err := w.db.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		Key:                 key(t),
		UpdateExpression:    aws.String("SET balance = balance + :amount, last_event = :id"),
		ConditionExpression: aws.String("last_event <> :id"),
	})
	return err
}

// CreditClaimed fails for a duplicate before it adds.
func (w *Worker) CreditClaimed(ctx context.Context, t *asynq.Task) error {
	_, err := w.db.PutItem(ctx, &dynamodb.PutItemInput{Item: key(t), ConditionExpression: aws.String("attribute_not_exists(id)")})
	if err != nil {
		return err
	}
	_, err = w.db.UpdateItem(ctx, &dynamodb.UpdateItemInput{Key: key(t), UpdateExpression: aws.String("ADD balance :amount")})
	return err
}

// CreditUnclaimed puts a new key in each delivery, which stops none.
func (w *Worker) CreditUnclaimed(ctx context.Context, t *asynq.Task) error {
	item := map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: rand.Text()}}
	_, err := w.db.PutItem(ctx, &dynamodb.PutItemInput{Item: item, ConditionExpression: aws.String("attribute_not_exists(id)")})
	if err != nil {
		return err
	}
	_, err = w.db.UpdateItem(ctx, &dynamodb.UpdateItemInput{ // want no-dedupe "adds to balance"
		Key:              key(t),
		UpdateExpression: aws.String("ADD balance :amount"),
	})
	return err
}

func (w *Worker) Index(ctx context.Context, t *asynq.Task) error {
	req := esapi.IndexRequest{Index: "chats", Body: bytes.NewReader(t.Payload())}
	_, err := req.Do(ctx, w.search) // want no-dedupe "inserts"
	return err
}

// IndexByID replaces its document.
func (w *Worker) IndexByID(ctx context.Context, t *asynq.Task) error {
	req := esapi.IndexRequest{Index: "chats", DocumentID: t.Type(), Body: bytes.NewReader(t.Payload())}
	_, err := req.Do(ctx, w.search)
	return err
}

func Mux(w *Worker) *asynq.ServeMux {
	m := asynq.NewServeMux()
	m.HandleFunc("reserve", w.Reserve)
	m.HandleFunc("credit", w.Credit)
	m.HandleFunc("tag", w.Tag)
	m.HandleFunc("rename", w.Rename)
	m.HandleFunc("once", w.CreditOnce)
	m.HandleFunc("claimed", w.CreditClaimed)
	m.HandleFunc("unclaimed", w.CreditUnclaimed)
	m.HandleFunc("index", w.Index)
	m.HandleFunc("index-by-id", w.IndexByID)
	return m
}

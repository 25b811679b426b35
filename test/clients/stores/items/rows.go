// Package items holds test inputs: message handlers that write to DynamoDB, many of them wrong on purpose.
//
// ../items_test.go delivers two events and then the first again, and compares the harm with the verdict of
// the linter. The Batch handlers instead get a batch that is only partly processed. The Built handlers use
// the expression builder. Each handler spells out its request, so that it gets a verdict of its own.
package items

import (
	"context"
	"crypto/rand"
	"errors"
	"strconv"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/feature/dynamodb/attributevalue"
	"github.com/aws/aws-sdk-go-v2/feature/dynamodb/expression"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

// DB is set by the test.
var DB *dynamodb.Client

// An Event is the message that each handler receives. A redelivery has the same EventID.
type Event struct {
	EventID, Account, Status string
	Amount, Version          int
}

type item = map[string]types.AttributeValue

func text(s string) types.AttributeValue { return &types.AttributeValueMemberS{Value: s} }
func number(n int) types.AttributeValue  { return &types.AttributeValueMemberN{Value: strconv.Itoa(n)} }
func key(id string) item                 { return item{"id": text(id)} }

// AddNumber adds to a number, so a redelivery adds the amount twice.
//
//deliverylint:handler
func AddNumber(ctx context.Context, e Event) error {
	_, err := DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: aws.String("ADD balance :v"),
		ExpressionAttributeValues: item{":v": number(e.Amount)},
	})
	return err
}

// AddByAlias adds the amount twice: both names stand for one attribute.
//
//deliverylint:handler
func AddByAlias(ctx context.Context, e Event) error {
	_, err := DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: aws.String("SET #b = balance + :v"),
		ExpressionAttributeNames:  map[string]string{"#b": "balance"},
		ExpressionAttributeValues: item{":v": number(e.Amount)},
	})
	return err
}

// AddIfNewer is safe to repeat. Its condition has the placeholder on the left.
//
//deliverylint:handler
func AddIfNewer(ctx context.Context, e Event) error {
	_, err := DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: aws.String("SET version = :seq ADD balance :v"),
		ConditionExpression:       aws.String(":seq > version"),
		ExpressionAttributeValues: item{":v": number(e.Amount), ":seq": number(e.Version)},
	})
	return err
}

// SetIfNext is safe: a late event does not follow the stored version.
//
//deliverylint:handler
func SetIfNext(ctx context.Context, e Event) error {
	_, err := DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: aws.String("SET #status = :s, version = :seq"),
		ConditionExpression: aws.String("version = :prev"), ExpressionAttributeNames: map[string]string{"#status": "status"},
		ExpressionAttributeValues: item{":s": text(e.Status), ":seq": number(e.Version), ":prev": number(e.Version - 1)},
	})
	return err
}

// AddToSet is safe to repeat: adding the same member to a set again changes nothing.
//
//deliverylint:handler
func AddToSet(ctx context.Context, e Event) error {
	_, err := DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: aws.String("ADD labels :v"),
		ExpressionAttributeValues: item{":v": &types.AttributeValueMemberSS{Value: []string{e.Status}}},
	})
	return err
}

// AddMarshaledSet is safe to repeat, but only a struct tag shows that it adds to a set.
//
//deliverylint:handler
func AddMarshaledSet(ctx context.Context, e Event) error {
	fields, err := attributevalue.MarshalMap(struct {
		Labels []string `dynamodbav:"labels,stringset"`
	}{[]string{e.Status}})
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: aws.String("ADD labels :v"),
		ExpressionAttributeValues: item{":v": fields["labels"]},
	})
	return err
}

// AddNewMember adds a random member to a set, so a redelivery adds another.
//
//deliverylint:handler
func AddNewMember(ctx context.Context, e Event) error {
	_, err := DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: aws.String("ADD labels :v"),
		ExpressionAttributeValues: item{":v": &types.AttributeValueMemberSS{Value: []string{rand.Text()}}},
	})
	return err
}

// BuiltAdd adds the amount twice: its condition, that the item exists, also holds for a redelivery.
//
//deliverylint:handler
func BuiltAdd(ctx context.Context, e Event) error {
	update := expression.Add(expression.Name("balance"), expression.Value(e.Amount))
	x, err := expression.NewBuilder().WithUpdate(update).WithCondition(expression.Name("id").AttributeExists()).Build()
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: x.Update(), ConditionExpression: x.Condition(),
		ExpressionAttributeNames: x.Names(), ExpressionAttributeValues: x.Values(),
	})
	return err
}

// BuiltInPlace adds the amount twice. The second Set changes the builder although its result is dropped.
//
//deliverylint:handler
func BuiltInPlace(ctx context.Context, e Event) error {
	update := expression.Set(expression.Name("insured"), expression.Value(true))
	update.Set(expression.Name("balance"), expression.Name("balance").Plus(expression.Value(e.Amount)))
	x, err := expression.NewBuilder().WithUpdate(update).Build()
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: x.Update(), ConditionExpression: x.Condition(),
		ExpressionAttributeNames: x.Names(), ExpressionAttributeValues: x.Values(),
	})
	return err
}

// BuiltSet is safe to repeat, like AddToSet.
//
//deliverylint:handler
func BuiltSet(ctx context.Context, e Event) error {
	update := expression.Add(expression.Name("labels"), expression.Value(&types.AttributeValueMemberSS{Value: []string{e.Status}}))
	x, err := expression.NewBuilder().WithUpdate(update).Build()
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: x.Update(), ConditionExpression: x.Condition(),
		ExpressionAttributeNames: x.Names(), ExpressionAttributeValues: x.Values(),
	})
	return err
}

// BuiltOverwrite stores a version without comparing it, so a late event overwrites a newer status.
//
//deliverylint:handler
func BuiltOverwrite(ctx context.Context, e Event) error {
	update := expression.Set(expression.Name("status"), expression.Value(e.Status)).
		Set(expression.Name("version"), expression.Value(e.Version))
	x, err := expression.NewBuilder().WithUpdate(update).Build()
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: x.Update(), ConditionExpression: x.Condition(),
		ExpressionAttributeNames: x.Names(), ExpressionAttributeValues: x.Values(),
	})
	return err
}

// BuiltIfNewer is safe: its condition rejects an event that is not newer than the item.
//
//deliverylint:handler
func BuiltIfNewer(ctx context.Context, e Event) error {
	update := expression.Set(expression.Name("status"), expression.Value(e.Status)).
		Set(expression.Name("version"), expression.Value(e.Version))
	version := expression.Name("version")
	isNewer := version.AttributeNotExists().Or(version.LessThan(expression.Value(e.Version)))
	x, err := expression.NewBuilder().WithUpdate(update).WithCondition(isNewer).Build()
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: x.Update(), ConditionExpression: x.Condition(),
		ExpressionAttributeNames: x.Names(), ExpressionAttributeValues: x.Values(),
	})
	return err
}

// BuiltInLoop lets a late event overwrite the status, with attribute names that come from a map.
//
//deliverylint:handler
func BuiltInLoop(ctx context.Context, e Event) error {
	var update expression.UpdateBuilder
	for name, v := range map[string]any{"status": e.Status} {
		update = update.Set(expression.Name(name), expression.Value(v))
	}
	x, err := expression.NewBuilder().WithUpdate(update).Build()
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: x.Update(), ConditionExpression: x.Condition(),
		ExpressionAttributeNames: x.Names(), ExpressionAttributeValues: x.Values(),
	})
	return err
}

// BuiltFromRead reads the balance and stores a sum, so a redelivery adds the amount twice.
//
//deliverylint:handler
func BuiltFromRead(ctx context.Context, e Event) error {
	out, err := DB.GetItem(ctx, &dynamodb.GetItemInput{TableName: aws.String("accounts"), Key: key(e.Account)})
	if err != nil {
		return err
	}
	var stored struct{ Balance int }
	if err := attributevalue.UnmarshalMap(out.Item, &stored); err != nil {
		return err
	}
	update := expression.Set(expression.Name("balance"), expression.Value(stored.Balance+e.Amount))
	x, err := expression.NewBuilder().WithUpdate(update).Build()
	if err != nil {
		return err
	}
	_, err = DB.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName: aws.String("accounts"), Key: key(e.Account), UpdateExpression: x.Update(), ConditionExpression: x.Condition(),
		ExpressionAttributeNames: x.Names(), ExpressionAttributeValues: x.Values(),
	})
	return err
}

// TransactionWithClaim is safe: if the event has a receipt already, the whole transaction is canceled.
//
//deliverylint:handler
func TransactionWithClaim(ctx context.Context, e Event) error {
	_, err := DB.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{TransactItems: []types.TransactWriteItem{
		{Put: &types.Put{TableName: aws.String("receipts"), Item: key(e.EventID), ConditionExpression: aws.String("attribute_not_exists(id)")}},
		{Update: &types.Update{
			TableName: aws.String("accounts"), Key: key(e.Account),
			UpdateExpression: aws.String("SET balance = balance + :n"), ExpressionAttributeValues: item{":n": number(e.Amount)},
		}},
	}})
	return err
}

// TransactionWithPut adds the amount twice: without a condition, Put just replaces the receipt.
//
//deliverylint:handler
func TransactionWithPut(ctx context.Context, e Event) error {
	_, err := DB.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{TransactItems: []types.TransactWriteItem{
		{Put: &types.Put{TableName: aws.String("receipts"), Item: key(e.EventID)}},
		{Update: &types.Update{
			TableName: aws.String("accounts"), Key: key(e.Account),
			UpdateExpression: aws.String("SET balance = balance + :n"), ExpressionAttributeValues: item{":n": number(e.Amount)},
		}},
	}})
	return err
}

// TransactionWithOptionalClaim has the condition only for large amounts, so it adds small ones twice.
//
//deliverylint:handler
func TransactionWithOptionalClaim(ctx context.Context, e Event) error {
	put := &types.Put{TableName: aws.String("receipts"), Item: key(e.EventID)}
	if e.Amount > 100 {
		put.ConditionExpression = aws.String("attribute_not_exists(id)")
	}
	_, err := DB.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{TransactItems: []types.TransactWriteItem{
		{Put: put},
		{Update: &types.Update{
			TableName: aws.String("accounts"), Key: key(e.Account),
			UpdateExpression: aws.String("SET balance = balance + :n"), ExpressionAttributeValues: item{":n": number(e.Amount)},
		}},
	}})
	return err
}

// TransactionWithNewKey adds the amount twice: the receipt has a random key, so the condition always holds.
//
//deliverylint:handler
func TransactionWithNewKey(ctx context.Context, e Event) error {
	_, err := DB.TransactWriteItems(ctx, &dynamodb.TransactWriteItemsInput{TransactItems: []types.TransactWriteItem{
		{Put: &types.Put{TableName: aws.String("receipts"), Item: key(rand.Text()), ConditionExpression: aws.String("attribute_not_exists(id)")}},
		{Update: &types.Update{
			TableName: aws.String("accounts"), Key: key(e.Account),
			UpdateExpression: aws.String("SET balance = balance + :n"), ExpressionAttributeValues: item{":n": number(e.Amount)},
		}},
	}})
	return err
}

// BatchUnread loses writes: it ignores UnprocessedItems, which DynamoDB returns without an error.
//
//deliverylint:handler
func BatchUnread(ctx context.Context, e Event) error {
	_, err := DB.BatchWriteItem(ctx, &dynamodb.BatchWriteItemInput{RequestItems: map[string][]types.WriteRequest{
		"accounts": {{PutRequest: &types.PutRequest{Item: key(e.Account)}}},
		"receipts": {{PutRequest: &types.PutRequest{Item: key(e.EventID)}}},
	}})
	return err
}

// BatchRead loses nothing: it fails if any item was not processed.
//
//deliverylint:handler
func BatchRead(ctx context.Context, e Event) error {
	out, err := DB.BatchWriteItem(ctx, &dynamodb.BatchWriteItemInput{RequestItems: map[string][]types.WriteRequest{
		"accounts": {{PutRequest: &types.PutRequest{Item: key(e.Account)}}},
		"receipts": {{PutRequest: &types.PutRequest{Item: key(e.EventID)}}},
	}})
	if err == nil && len(out.UnprocessedItems) > 0 {
		return errors.New("some items were not written")
	}
	return err
}

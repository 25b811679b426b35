package stores

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/feature/dynamodb/attributevalue"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
	"github.com/aws/smithy-go/middleware"

	"github.com/deliverylint/deliverylint/test/clients/stores/items"
	"github.com/deliverylint/deliverylint/test/servers"
)

type itemHandler = func(context.Context, items.Event) error

func testItems(t *testing.T, tool linter) {
	sites := tool.sites(t, moduleOf(t, "items"), append(duplicateRules, "assignstate", "earlyack")...)
	items.DB = dynamodb.New(dynamodb.Options{
		Region: "us-east-1", BaseEndpoint: aws.String("http://" + started(t, servers.Moto(t))),
		Credentials: aws.CredentialsProviderFunc(func(context.Context) (aws.Credentials, error) {
			return aws.Credentials{AccessKeyID: "test", SecretAccessKey: "test"}, nil
		}),
		APIOptions: []func(*middleware.Stack) error{func(s *middleware.Stack) error {
			return s.Initialize.Add(middleware.InitializeMiddlewareFunc("throttle", throttleReceipts), middleware.Before)
		}},
	})
	checkRows(t, of(sites, duplicateRules...), []row[itemHandler]{
		{items.AddNumber, unsafe, true},
		{items.AddByAlias, unsafe, true},
		{items.AddIfNewer, unknown, false},
		{items.AddToSet, safe, false},
		{items.AddMarshaledSet, unknown, false},
		{items.AddNewMember, unknown, true},
		{items.BuiltAdd, unsafe, true},
		{items.BuiltInPlace, unsafe, true},
		{items.BuiltSet, safe, false},
		{items.BuiltFromRead, unsafe, true},
		{items.TransactionWithClaim, safe, false},
		{items.TransactionWithPut, unsafe, true},
		{items.TransactionWithOptionalClaim, unknown, true},
		{items.TransactionWithNewKey, unsafe, true},
	}, redeliverToItems)
	checkRows(t, of(sites, "assignstate"), []row[itemHandler]{
		{items.BuiltOverwrite, unsafe, true},
		{items.BuiltIfNewer, safe, false},
		{items.SetIfNext, safe, false},
		{items.BuiltInLoop, unsafe, true},
	}, redeliverToItems)
	checkRows(t, of(sites, "earlyack"), []row[itemHandler]{
		{items.BatchUnread, unsafe, true},
		{items.BatchRead, unknown, false},
	}, func(t *testing.T, handle itemHandler) bool {
		createItemTables(t)
		return handle(t.Context(), items.Event(first)) == nil && len(scan(t, "receipts")) == 0
	})
}

// throttleReceipts leaves one table of a batch unprocessed. DynamoDB does so under load, but moto never does.
func throttleReceipts(ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler) (middleware.InitializeOutput, middleware.Metadata, error) {
	batch, ok := in.Parameters.(*dynamodb.BatchWriteItemInput)
	if !ok {
		return next.HandleInitialize(ctx, in)
	}
	left := map[string][]types.WriteRequest{"receipts": batch.RequestItems["receipts"]}
	delete(batch.RequestItems, "receipts")
	out, metadata, err := next.HandleInitialize(ctx, in)
	out.Result = &dynamodb.BatchWriteItemOutput{UnprocessedItems: left}
	return out, metadata, err
}

func redeliverToItems(t *testing.T, handle itemHandler) bool {
	createItemTables(t)
	check(t, handle(t.Context(), items.Event(first)))
	check(t, handle(t.Context(), items.Event(second)))
	before := scan(t, "accounts")
	err := handle(t.Context(), items.Event(first))
	if !errors.As(err, new(*types.ConditionalCheckFailedException)) && !errors.As(err, new(*types.TransactionCanceledException)) {
		check(t, err)
	}
	return !reflect.DeepEqual(before, scan(t, "accounts"))
}

func createItemTables(t *testing.T) {
	for _, name := range []string{"accounts", "receipts"} {
		_, err := items.DB.CreateTable(t.Context(), &dynamodb.CreateTableInput{
			TableName: &name, BillingMode: types.BillingModePayPerRequest,
			KeySchema:            []types.KeySchemaElement{{AttributeName: aws.String("id"), KeyType: types.KeyTypeHash}},
			AttributeDefinitions: []types.AttributeDefinition{{AttributeName: aws.String("id"), AttributeType: types.ScalarAttributeTypeS}},
		})
		check(t, err)
		t.Cleanup(func() {
			_, err := items.DB.DeleteTable(context.Background(), &dynamodb.DeleteTableInput{TableName: &name})
			check(t, err)
		})
	}
	_, err := items.DB.PutItem(t.Context(), &dynamodb.PutItemInput{TableName: aws.String("accounts"), Item: map[string]types.AttributeValue{
		"id": &types.AttributeValueMemberS{Value: first.Account}, "balance": &types.AttributeValueMemberN{Value: "100"},
		"version": &types.AttributeValueMemberN{Value: "0"},
	}})
	check(t, err)
}

type storedItem struct {
	Status  string
	Balance int
	Labels  []string
}

func scan(t *testing.T, table string) (list []storedItem) {
	out, err := items.DB.Scan(t.Context(), &dynamodb.ScanInput{TableName: &table})
	check(t, err)
	check(t, attributevalue.UnmarshalListOfMaps(out.Items, &list))
	for _, item := range list {
		slices.Sort(item.Labels)
	}
	return list
}

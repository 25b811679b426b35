package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb"
	"github.com/aws/aws-sdk-go-v2/service/dynamodb/types"
)

var db *dynamodb.Client

func setStatus(ctx context.Context, e Event) error {
	_, err := db.UpdateItem(ctx, &dynamodb.UpdateItemInput{
		TableName:           aws.String("orders"),
		Key:                 map[string]types.AttributeValue{"id": &types.AttributeValueMemberS{Value: e.Order}},
		UpdateExpression:    aws.String("SET order_status = :s, event_version = :v"),
		ConditionExpression: aws.String("attribute_not_exists(event_version) OR event_version <= :v"),
		ExpressionAttributeValues: map[string]types.AttributeValue{
			":s": &types.AttributeValueMemberS{Value: e.Status},
			":v": &types.AttributeValueMemberN{Value: fmt.Sprint(e.Version)},
		},
	})
	var late *types.ConditionalCheckFailedException
	if errors.As(err, &late) {
		return nil
	}
	return err
}

package catalog

import (
	"slices"
	"strings"
)

// This file describes the forms in which messages are pushed to an endpoint or a function.

// LambdaBroker is the broker of the functions that AWS Lambda invokes.
const LambdaBroker = "lambda"

// The places in which a handler leaves its answer for a framework.
const (
	StatusKey        = "statusCode"        // in the JSON that a Lambda function returns to a gateway
	FailuresKey      = "batchItemFailures" // in the JSON that it returns for a batch
	StatusField      = "Status"            // in the output of a huma operation
	NotedErrorsField = "Errors"            // in Gin's context
)

// BrokerOfEnvelope returns the broker whose requests decode into the struct with the given
// qualified name and fields, or "".
func BrokerOfEnvelope(qualified string, fields []string) string {
	has := func(name string) bool {
		return slices.ContainsFunc(fields, func(field string) bool { return strings.EqualFold(field, name) })
	}
	switch {
	case qualified == "github.com/cloudevents/sdk-go/v2/event.Event":
		return "cloudevents"
	case strings.HasPrefix(qualified, "github.com/stripe/stripe-go") && strings.HasSuffix(qualified, ".Event"):
		return "stripe"
	case has("Message") && has("Subscription") && len(fields) <= 4:
		return "pubsub"
	case has("Message") && has("TopicArn"):
		return "sns"
	}
	return ""
}

// ReadsHeader reports whether a method of the type with the given unqualified name returns
// a request header.
func ReadsHeader(typ, method string) bool {
	switch method {
	case "Get":
		return oneOf(typ, "Header", "Ctx", "Req", "RequestHeader")
	case "Peek":
		return typ == "RequestHeader"
	}
	return oneOf(method, "GetHeader", "HeaderParameter")
}

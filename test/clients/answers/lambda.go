package answers

import (
	"github.com/aws/aws-lambda-go/events"
	"github.com/aws/aws-lambda-go/lambda"
)

// This file holds test inputs: AWS Lambda functions, some of them wrong on purpose. TestAnswers invokes
// each while save fails, and the linter must report exactly those that lose a message. The prefix of a name
// tells the test how AWS reads a result that comes without an error:
//
//   - gateway: a webhook over HTTP. A 2xx status acknowledges the event.
//   - event: an asynchronous invocation. Any result acknowledges the event.
//   - batch: messages from SQS. Those that batchItemFailures does not list are deleted.

// Functions returns the handlers of this file by name.
func Functions() map[string]lambda.Handler {
	return map[string]lambda.Handler{
		"gatewayAccepted":    lambda.NewHandler(gatewayAccepted),
		"gatewayRefused":     lambda.NewHandler(gatewayRefused),
		"gatewayError":       lambda.NewHandler(gatewayError),
		"gatewayMapAccepted": lambda.NewHandler(gatewayMapAccepted),
		"gatewayMapRefused":  lambda.NewHandler(gatewayMapRefused),
		"gatewayOwnAccepted": lambda.NewHandler(gatewayOwnAccepted),
		"gatewayOwnRefused":  lambda.NewHandler(gatewayOwnRefused),
		"eventText":          lambda.NewHandler(eventText),
		"eventError":         lambda.NewHandler(eventError),
		"batchListed":        lambda.NewHandler(batchListed),
		"batchAbandoned":     lambda.NewHandler(batchAbandoned),
		"batchRestListed":    lambda.NewHandler(batchRestListed),
		"batchTailListed":    lambda.NewHandler(batchTailListed),
		"batchMapListed":     lambda.NewHandler(batchMapListed),
		"batchMapOtherKey":   lambda.NewHandler(batchMapOtherKey),
	}
}

// The linter must recognize the types of API Gateway behind these defined types.
type (
	request  events.APIGatewayProxyRequest
	response events.APIGatewayProxyResponse
)

func reply(status int) response { return response{StatusCode: status} }

// gatewayAccepted loses the event: it answers the failure with 202, which is a success.
func gatewayAccepted(in request) (response, error) {
	if err := save(in.Headers["svix-id"]); err != nil {
		return reply(202), nil
	}
	return reply(200), nil
}

// gatewayRefused is safe: it answers the failure with 500.
func gatewayRefused(in request) (response, error) {
	if err := save(in.Headers["svix-id"]); err != nil {
		return reply(500), nil
	}
	return reply(200), nil
}

// gatewayError is safe: when a function returns an error, Lambda ignores the response and its 200.
func gatewayError(in request) (response, error) {
	if err := save(in.Headers["svix-id"]); err != nil {
		return reply(200), err
	}
	return reply(200), nil
}

// gatewayMapAccepted loses the event like gatewayAccepted, with a map as its response.
func gatewayMapAccepted(in events.LambdaFunctionURLRequest) (map[string]any, error) {
	if err := save(in.Headers["svix-id"]); err != nil {
		return map[string]any{"statusCode": 202}, nil
	}
	return map[string]any{"statusCode": 200}, nil
}

// gatewayMapRefused is safe like gatewayRefused, with a map as its response.
func gatewayMapRefused(in events.LambdaFunctionURLRequest) (map[string]any, error) {
	if err := save(in.Headers["svix-id"]); err != nil {
		return map[string]any{"statusCode": 500}, nil
	}
	return map[string]any{"statusCode": 200}, nil
}

// An ownResponse is encoded like a response, but its status is not an int.
type ownResponse struct {
	Code int32 `json:"statusCode"`
}

// gatewayOwnAccepted loses the request: it answers a failure with a success of its own type.
func gatewayOwnAccepted(in request) (ownResponse, error) {
	if err := save(in.Headers["svix-id"]); err != nil {
		return ownResponse{Code: 202}, nil
	}
	return ownResponse{Code: 200}, nil
}

// gatewayOwnRefused answers a failure with an error status of that type.
func gatewayOwnRefused(in request) (ownResponse, error) {
	if err := save(in.Headers["svix-id"]); err != nil {
		return ownResponse{Code: 500}, nil
	}
	return ownResponse{Code: 200}, nil
}

// eventText loses the event: it reports the failure in a result that nothing reads.
func eventText(in events.EventBridgeEvent) (string, error) {
	if err := save(in.ID); err != nil {
		return "failed", nil
	}
	return "done", nil
}

// eventError is safe: Lambda retries after a returned error.
func eventError(in events.EventBridgeEvent) (string, error) {
	if err := save(in.ID); err != nil {
		return "", err
	}
	return "done", nil
}

// batchListed is safe: it lists each message that fails.
func batchListed(in events.SQSEvent) (events.SQSEventResponse, error) {
	var out events.SQSEventResponse
	for _, m := range in.Records {
		if err := save(m.Body); err != nil {
			out.BatchItemFailures = append(out.BatchItemFailures, events.SQSBatchItemFailure{ItemIdentifier: m.MessageId})
		}
	}
	return out, nil
}

// batchAbandoned loses the messages after the first failure, which it neither handles nor lists.
func batchAbandoned(in events.SQSEvent) (events.SQSEventResponse, error) {
	var out events.SQSEventResponse
	for _, m := range in.Records {
		if err := save(m.Body); err != nil {
			out.BatchItemFailures = append(out.BatchItemFailures, events.SQSBatchItemFailure{ItemIdentifier: m.MessageId})
			break
		}
	}
	return out, nil
}

// batchRestListed loses nothing: it stops at the first failure, but lists the remaining messages too. Its
// expected verdict is unknown.
func batchRestListed(in events.SQSEvent) (events.SQSEventResponse, error) {
	var out events.SQSEventResponse
	for i, m := range in.Records {
		if err := save(m.Body); err != nil {
			out.BatchItemFailures = append(out.BatchItemFailures, events.SQSBatchItemFailure{ItemIdentifier: m.MessageId})
			for _, later := range in.Records[i+1:] {
				out.BatchItemFailures = append(out.BatchItemFailures, events.SQSBatchItemFailure{ItemIdentifier: later.MessageId})
			}
			break
		}
	}
	return out, nil
}

// batchTailListed is like batchRestListed, but lists the failed and the remaining messages in one loop.
func batchTailListed(in events.SQSEvent) (events.SQSEventResponse, error) {
	var out events.SQSEventResponse
	for i, m := range in.Records {
		if err := save(m.Body); err != nil {
			for _, later := range in.Records[i:] {
				out.BatchItemFailures = append(out.BatchItemFailures, events.SQSBatchItemFailure{ItemIdentifier: later.MessageId})
			}
			break
		}
	}
	return out, nil
}

// batchMapListed is safe like batchListed, with a map as its response.
func batchMapListed(in events.SQSEvent) (map[string]any, error) {
	var again []map[string]string
	for _, m := range in.Records {
		if err := save(m.Body); err != nil {
			again = append(again, map[string]string{"itemIdentifier": m.MessageId})
		}
	}
	return map[string]any{"batchItemFailures": again}, nil
}

// batchMapOtherKey loses the failed messages: it lists them under a key that Lambda does not read.
func batchMapOtherKey(in events.SQSEvent) (map[string]any, error) {
	var again []map[string]string
	for _, m := range in.Records {
		if err := save(m.Body); err != nil {
			again = append(again, map[string]string{"itemIdentifier": m.MessageId})
		}
	}
	return map[string]any{"failed": again}, nil
}

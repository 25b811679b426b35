package catalog

import (
	"slices"
	"strings"
)

// This file describes the services that deliver messages as HTTP requests and repeat
// them until the response is a success.

// deliveryHeaders maps the lowercase prefixes of the headers that such services send to
// their broker names.
var deliveryHeaders = []struct{ prefix, broker string }{
	{"x-cloudtasks-", "cloudtasks"},
	{"x-appengine-task", "cloudtasks"},
	{"x-amz-sns-", "sns"},
	{"x-aws-sqsd-", "sqs"},
	{"aeg-event-type", "eventgrid"},
	{"upstash-", "qstash"},
	{"stripe-signature", "stripe"},
	{"x-github-event", "http"},
	{"x-github-delivery", "http"},
	{"x-gitlab-event", "http"},
	{"x-gitea-event", "http"},
	{"x-shopify-hmac-", "http"},
	{"x-shopify-topic", "http"},
	{"paypal-transmission-", "http"},
	{"x-goog-resource-state", "http"},
	{"svix-id", "http"},
	{"webhook-id", "http"},
}

// BrokerOfHeader returns the broker whose deliveries have the named header, or "".
func BrokerOfHeader(name string) string {
	name = strings.ToLower(name)
	for _, h := range deliveryHeaders {
		if strings.HasPrefix(name, h.prefix) {
			return h.broker
		}
	}
	return ""
}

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

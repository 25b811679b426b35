package handlers

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file says what a framework makes of the data that a handler returns.

// A ResultUse is the meaning of the first result of a handler when its error is nil.
type ResultUse uint8

// The uses.
const (
	ResultUnknown       ResultUse = iota // it may report a failure
	ResultIgnored                        // the message is acknowledged, whatever it is
	ResultHasStatus                      // it holds the HTTP status
	ResultListsFailures                  // it lists the messages of a batch that are to come again
)

// ResultUse returns the meaning of the first result of f, if a framework calls f.
func (set *Set) ResultUse(f *ir.Func) ResultUse {
	switch h := set.roots[f.Symbol]; {
	case f.Exchange.Result == ir.NoResult:
		return ResultUnknown
	case h.Discovery == ByWebhook:
		return set.webhookResultUse(f, h)
	case h.Broker == catalog.LambdaBroker:
		return lambdaResultUse(f.Exchange)
	}
	return ResultUnknown
}

// webhookResultUse returns the meaning of the first result of f, the function of the webhook h.
func (set *Set) webhookResultUse(f *ir.Func, h Handler) ResultUse {
	isRoutedBy := func(routers catalog.List) bool {
		return slices.ContainsFunc(set.routes[f.Symbol], func(r *ir.Route) bool { return routers.Has(r.Router) })
	}
	switch form := f.Exchange.Result; {
	case form == ir.GatewayResult: // events.APIGatewayProxyResponse{StatusCode: 500}
		return ResultHasStatus
	case f.Exchange.LambdaEvent != "" && (form == ir.StatusCodeResult || form == ir.MapResult):
		return ResultHasStatus // API Gateway reads statusCode from the JSON of any type
	case isRoutedBy(catalog.StatusRouters) && form == ir.StatusResult: // &Output{Status: 500}, as in huma
		return ResultHasStatus
	case isRoutedBy(catalog.StatusRouters) && form == ir.PlainResult: // without that field, the status is a success
		return ResultIgnored
	case isRoutedBy(catalog.RPCRouters) && h.Sender().Retries != "":
		return ResultIgnored // a known sender reads only the status, whereas another client may read the reply
	}
	return ResultUnknown
}

// lambdaResultUse returns the meaning of the first result of an AWS Lambda function that is no webhook.
func lambdaResultUse(exchange ir.Exchange) ResultUse {
	switch {
	case exchange.Result == ir.FailuresResult: // events.SQSEventResponse
		return ResultListsFailures
	case catalog.AsyncEvents.Has(exchange.LambdaEvent): // the source does not wait for a result
		return ResultIgnored
	case !catalog.BatchEvents.Has(exchange.LambdaEvent): // a caller such as Step Functions may read the result
		return ResultUnknown
	case exchange.Result == ir.OpaqueResult: // its JSON is not known
		return ResultUnknown
	case exchange.Result == ir.MapResult: // map[string]any{"batchItemFailures": failed}
		return ResultListsFailures
	}
	return ResultIgnored
}

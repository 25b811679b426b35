package settlement

import (
	"math"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/handlers"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
)

// This file interprets the handlers that acknowledge a message with the data that they return. The
// result holds either an HTTP status, or a list of the messages of a batch that have failed:
//
//	return events.APIGatewayProxyResponse{StatusCode: 500}, nil
//	return events.SQSEventResponse{BatchItemFailures: failed}, nil
//
// AnswerPart tells package outcome which number to track: the status, or the length of the list.
// The range of that number at each return is then in [outcome.Ending.Part].

// The HTTP statuses that acknowledge a message, and those that do not.
const (
	minSuccessStatus, maxSuccessStatus = 200, 299
	minFailureStatus, maxFailureStatus = 300, 599
)

// AnswerPart returns the part of the result of the handler f that its framework reads, or nil.
func (c *Evaluator) AnswerPart(f *ir.Func) *outcome.Part {
	var part outcome.Part
	switch c.p.Handlers.ResultUse(f) {
	case handlers.ResultHasStatus:
		part.Key = catalog.StatusKey
	case handlers.ResultListsFailures:
		part.Key, part.IsList = catalog.FailuresKey, true
	default:
		return nil
	}
	if f.Exchange.Result != ir.MapResult { // a struct has a field in place of the key
		part.Key, part.Field = "", f.Exchange.Field
	}
	return &part
}

// resultAcks reports whether the data that the handler returns in e acknowledges the message.
func (d delivery) resultAcks(e outcome.Ending) ir.Outcome {
	switch d.p.Handlers.ResultUse(d.root) {
	case handlers.ResultHasStatus:
		switch {
		case e.Part.Within(minFailureStatus, maxFailureStatus):
			return ir.No
		case e.Part.Within(minSuccessStatus, maxSuccessStatus):
			return ir.Yes
		case e.Answer == ir.No && d.root.Exchange.Result == ir.StatusResult: // huma answers nil with 204
			return ir.Yes
		}
	case handlers.ResultListsFailures:
		switch {
		case e.Part.Within(1, math.MaxInt64): // a failure is listed
			return ir.No
		case e.Part.Within(0, 0): // the list is empty
			return ir.Yes
		}
	}
	if d.answersAsUsual {
		return ir.Yes
	}
	return ir.Unknown
}

// abandonsBatch reports whether the handler stops at the message that fails, and lists no other.
// SQS then deletes the later ones, whereas a stream resumes at the one that is listed.
//
//	if err != nil { out.BatchItemFailures = append(out.BatchItemFailures, failure); break }
func (d delivery) abandonsBatch(result *outcome.Result) bool {
	switch {
	case !d.handler.PartialBatch, !catalog.QueueEvents.Has(d.root.Exchange.LambdaEvent): // not a batch from a queue
		return false
	case !d.path[0].Node.InLoop, result.MovesOn(d.path[0]): // the failure ends no loop
		return false
	case len(result.Endings()) == 0: // no path was followed to its end
		return false
	}
	return !slices.ContainsFunc(result.Endings(), func(e outcome.Ending) bool {
		listsOne := e.How == outcome.Returns && e.Err == ir.No && e.Part.Within(1, 1)
		return !listsOne || e.HasMovedOn
	})
}

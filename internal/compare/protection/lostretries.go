package protection

import (
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/settlement"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file finds the failures that are no longer retried: an outage, the end of a context, and an error that is now dropped.

// fateInOutage computes [Outcomes.InOutage], given the part of the path of a step that starts in its handler.
func (x *extractor) fateInOutage(path []ir.Call) outageFate {
	drops := x.messages.DropsInOutage(path)
	if drops < outcome.Sometimes && x.messages.DiscardsByDefault(path) {
		return sometimesLost
	}
	return outageFates[drops]
}

// setContextEnds sets [Outcomes.AtContextEnd], given the part of the path of o that starts in its handler.
func (x *extractor) setContextEnds(o *occurrence, path []ir.Call) {
	if !o.Role.isEffect() || o.Auxiliary { // the work may be done without it
		return
	}
	for i, end := range settlement.ContextEnds {
		switch after := x.messages.AtContextEnd(path, end); {
		case after.Fate.IsRepeated():
			o.AtContextEnd[i] = alwaysKept
		case after.Fate.IsFinal() && after.IsShown:
			o.AtContextEnd[i] = alwaysLost
		default:
			o.AtContextEnd[i] = mayBeLost
		}
	}
}

// compareContextEnds reports a step whose timeout or cancellation has kept the message, and now gives it up:
//
//	if ctx.Err() != nil { m.Term(); return }
func (c *comparison) compareContextEnds(was, is *Step) {
	for i, end := range settlement.ContextEnds {
		if was.AtContextEnd[i] != alwaysKept || is.AtContextEnd[i] != alwaysLost || is.AckNeedsCommit || c.hasLostMessage(is) {
			continue
		}
		c.report(is, Loss{
			Rule:   rulename.EarlyAck,
			Before: fmt.Sprintf("%s in %s kept the message", settlement.NameOf(end), is), After: "it is given up",
			Harm: "its work is never done", IsNote: is.Role == inbox && len(is.Partners) == 0, // the work itself may be done
		})
	}
}

// An errorReport says whether the error of a step gets out of its handler. It serves where the way from
// there to the acknowledgement cannot be evaluated, as in a pool of workers.
type errorReport uint8

const (
	undecidedReport errorReport = iota
	returnedError               // the failure makes the handler return an error, at least on some paths
	droppedError                // no caller of some function on the way can tell it from a success
)

// reportOf computes [Outcomes.Report].
func (x *extractor) reportOf(o *occurrence) errorReport {
	if !o.Handled || !o.Role.isEffect() || o.ackOnFailure() < mayRun {
		return undecidedReport
	}
	path := x.fromErrorResult(o.path)
	if path == nil {
		return undecidedReport
	}
	for level, at := range slices.Backward(path) {
		if x.Summary.Reach(at.Func.Symbol).Has(ir.Receives) { // it may settle the message itself
			break
		}
		if x.hidesFailure(path[level:]) {
			return droppedError
		}
	}
	after := x.Outcomes.After(path, outcome.Fails)
	isReport := func(e outcome.Ending) bool { return e.How == outcome.Returns && e.Err == ir.Yes && after.IsReaction(e) }
	if after.IsComplete() && slices.ContainsFunc(after.Endings(), isReport) {
		return returnedError
	}
	return undecidedReport
}

// fromErrorResult returns the longest end of path that has only ordinary calls, and starts in a function with an
// error result. That is the handler, or the function that one of its goroutines runs for the message.
func (x *extractor) fromErrorResult(path []ir.Call) (part []ir.Call) {
	path = path[x.unitOf(path):]
	for level, at := range slices.Backward(path) {
		if at.Node.Kind != ir.NodeCall {
			break
		}
		if at.Func.ErrResult >= 0 {
			part = path[level:]
		}
	}
	return part
}

// compareReports reports a step whose error has reached the code that settles the message, and is now dropped:
//
//	if err := schedule(retry); err != nil { log.Print(err) }; return nil // was return err
func (c *comparison) compareReports(was, is *Step) {
	mayHaveCounted := was.Report == returnedError && was.ackOnFailure() != runs && was.InOutage != alwaysLost
	wasHeeded := was.ackOnFailure() == skipped || mayHaveCounted
	if !wasHeeded || is.Report != droppedError || len(is.Rejections) > 0 || c.hasLostMessage(is) {
		return
	}
	c.ignoredFailure(is, is.Sequels[slices.IndexFunc(is.Sequels, func(q Sequel) bool { return q.Role == ack })])
}

package plan

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/category"
)

// This file chooses the repair of a message that is acknowledged although its work is not done. If the
// repair causes redeliveries, the plan starts with any work that does not bear them. acksteps.go words it.

// ackAfterWork plans the repair of an acknowledgement that comes too early, or in spite of a failure.
func (p *planner) ackAfterWork() {
	background := p.regularWork().Where(p.isAtFinding).Where(isBackground).First()
	switch kind := p.f.Category; {
	case kind == category.BeforeEffect && p.call().Pos != p.f.Pos:
		// The finding is at a buffer or a channel, whose reader is not in the flow. The general plan applies.
	case kind == category.OutOfOrder:
		p.commitInOrder()
	case p.f.Remedy != "":
		p.applyRemedy()
	case kind == category.BeforeEffect && len(p.regularWork()) == 0 && slices.ContainsFunc(p.ops.Of(facts.Ack), p.isAtFinding):
		// The flow has the ack, but its work is beyond a channel. The general plan applies.
	case kind == category.GivenUp:
		p.keepDeadLetter()
	case kind == category.OnFailure && p.isLastResort():
		p.retryFallback()
	case kind == category.OnFailure && p.needsOwnRetry():
		p.retryAsJob()
	case kind == category.BeforeEffect && p.isDetachedAfterChange(background):
		p.replaceGoroutine(background)
	default:
		p.redeliver()
	}
}

// redeliver plans how the message comes again until its work is done.
func (p *planner) redeliver() {
	broker, how := p.flow.Receiver()
	calls := p.callsToWork()
	i := p.settlingCall(calls, how)
	if skipsFailures(how) {
		i += callForOneMessage(calls[i:])
	}
	movesToJob := p.flow.Sender().Retries == catalog.RetriesOnRequest // see failureHandling

	switch sent := p.repeatedWork().Of(facts.Publish | facts.Request); {
	case p.onlyKeepsFailures(calls[i]):
		p.cautionAboutReplay()
	case p.f.Category != category.OnFailure, len(sent) == 0, how == facts.ByResponse: // an endpoint may have no broker
		p.prepareForRetries()
	default:
		p.keepWithoutRetry(sent)
		return
	}
	switch {
	case p.f.Category == category.AutoAck:
		p.turnOffAutoAck(broker, calls[i])
	case p.f.Category == category.BeforeEffect && !movesToJob:
		p.delayAck(calls[i], how)
	case p.f.Category == category.OnFailure && calls[i] != p.call():
		p.passErrorUp(calls[i], calls[i+1:])
	}
	p.settleFailure(calls[i])
	p.cautionAboutDroppedErrors(calls[i])
	p.cautionAboutGoroutines(calls[:i], calls[i+1:], how)
}

// settlingCall returns the index of the innermost call whose function decides about a failure. That function
// settles the message, or runs as a goroutine and so cannot return an error. The goroutine of an HTTP handler
// does not count, since only the handler can answer the request.
func (p *planner) settlingCall(calls []facts.Frame, how facts.Settling) int {
	for i := len(calls) - 1; i > 0; i-- {
		settlesInGoroutine := calls[i-1].IsGo() && how != facts.ByResponse
		acksByHelper := slices.ContainsFunc(p.ops.Of(facts.Ack), func(ack *facts.Operation) bool {
			return len(ack.FramesFrom(calls[i])) > 0 && !ack.IsBelow(calls[i].Pos)
		})
		if calls[i].Settles() || acksByHelper || settlesInGoroutine {
			return i
		}
	}
	return 0
}

// skipsFailures reports whether the consumer goes past a failed message, so that it cannot hand one back.
func skipsFailures(how facts.Settling) bool { return how == facts.ByOffset || how == facts.ByReturn }

// onlyKeepsFailures reports whether the repair makes a dead letter of a failed message, and so runs no work twice.
func (p *planner) onlyKeepsFailures(work facts.Frame) bool {
	return p.f.Category == category.OnFailure && p.failureHandling(work).isDeadLetter
}

// callForOneMessage returns the index of the first call that is not for a whole batch, or 0 if all are.
// An error that ends a batch would skip its later messages.
func callForOneMessage(calls []facts.Frame) int {
	for i, call := range calls {
		switch {
		case call.IteratesRecords(), takesList(call):
		case i > 0 && (call.InLoop() || calls[i-1].IteratesRecords()):
			return i
		default:
			return 0
		}
	}
	return 0
}

// takesList reports whether a call is given a slice that may hold messages, which one of bytes does not.
func takesList(call facts.Frame) bool {
	s := call.Site()
	return s != nil && slices.ContainsFunc(s.Call.Args, func(arg ast.Expr) bool {
		list, ok := cmp.Or[types.Type](s.Info.TypeOf(arg), types.Typ[types.Invalid]).Underlying().(*types.Slice)
		if !ok {
			return false
		}
		_, isField := arg.(*ast.SelectorExpr) // a part of one message, such as its headers
		_, isBasic := list.Elem().Underlying().(*types.Basic)
		return !isField && !isBasic
	})
}

// droppedErrors returns the calls below top whose failure loses work, and never gets to top.
func (p *planner) droppedErrors(top facts.Frame) (calls []facts.Frame) {
	for _, op := range p.regularWork() {
		frames := upTo(op.Frames(), op.Statement)
		i := slices.Index(frames, top)
		if i < 0 || op.IsAuxiliary() || op.Kind == facts.KeyWrite {
			continue
		}
		calls = append(calls, slices.DeleteFunc(frames[i+1:], func(f facts.Frame) bool { return !f.DropsError() })...)
	}
	return calls
}

// callsToWork returns the calls that lead from the handler to the work that may be lost.
func (p *planner) callsToWork() []facts.Frame {
	if p.f.Category == category.OnFailure { // other findings are at the ack or the receive
		return p.flow.Frames
	}
	work := p.regularWork()
	if below := work.Where(p.isAtFinding); len(below) > 0 && p.f.Category == category.BeforeEffect {
		work = below.Where(isBackground) // the call has finished the rest when it returns
	}
	if writes := work.Of(facts.TableWrite); len(writes) > 0 && p.f.Category == category.AutoAck {
		work = writes // the finding cites the first effect, which may only report an invalid message
	}
	if op := cmp.Or(work.Cited().First(), work.First()); op != nil {
		return upTo(op.Frames(), op.Statement)
	}
	return p.flow.Frames
}

// isLastResort reports whether the finding's call keeps a failed message, which the consumer cannot hand back.
func (p *planner) isLastResort() bool {
	_, how := p.flow.Receiver()
	return how == facts.ByOffset && p.handlesFailure() && slices.ContainsFunc(p.atFinding(), keepsCopy)
}

// handlesFailure reports whether the finding's call runs only after other work has failed.
func (p *planner) handlesFailure() bool {
	return slices.ContainsFunc(p.flow.Frames, facts.Frame.HandlesError)
}

// keepsCopy reports whether op may store a whole message, which the update of a status does not.
func keepsCopy(op *facts.Operation) bool {
	return op.Kind&(facts.Publish|facts.OutboxWrite) != 0 || op.Kind == facts.TableWrite && op.Inserts()
}

// needsOwnRetry reports whether the failed call only goes to other services, and a redelivery would repeat
// the handler's earlier work, or stop because of it.
func (p *planner) needsOwnRetry() bool {
	failed := p.atFinding()
	onlySends := len(failed) > 0 && len(failed.Of(facts.Publish|facts.Request)) == len(failed)
	if !onlySends || p.handlesFailure() {
		return false
	}
	return slices.ContainsFunc(p.ops.Of(facts.Work), func(op *facts.Operation) bool {
		isEarlier := op.Precedes(failed[0]) && !slices.Contains(failed, op)
		return isEarlier && (op.Inserts() || isRepeated(op) || p.mayHideRetry(op))
	})
}

// isDetachedAfterChange reports whether late, which may be nil, runs in a goroutine that the handler starts
// after a write of its own. Waiting for the goroutine would not do: a redelivery may find that write, and stop.
//
//	if err := markPaid(order); err != nil { return err }; go notifyMerchant(order)
func (p *planner) isDetachedAfterChange(late *facts.Operation) bool {
	if late == nil || !isBackground(late) {
		return false
	}
	return slices.ContainsFunc(p.regularWork().Of(facts.TableWrite), func(op *facts.Operation) bool {
		return !isBackground(op) && !op.IsAuxiliary() && op.Precedes(late)
	})
}

// mayHideRetry reports whether op leaves a mark that outlasts a failure of the finding's call, and at which
// a redelivery may stop.
func (p *planner) mayHideRetry(op *facts.Operation) bool {
	// The last operation of the call stands for all: a return that skips an earlier one skips it too,
	// and it is the most likely to follow the commit of op.
	lastFailing := p.ops.Of(facts.Work | facts.TableRead).Where(func(other *facts.Operation) bool {
		return op.Precedes(other) && other.IsBelow(p.f.Pos)
	}).Last()
	// Of the earlier reads of its table, the nearest is taken to be about the row of op.
	reads := p.ops.Of(facts.TableRead).Where(op.HasTableOf)
	lookup := reads.Where(func(read *facts.Operation) bool { return read.Precedes(op) }).Last()
	switch {
	case lastFailing == nil, op.CommitsWith(lastFailing):
		return false // no failure leaves the mark behind
	case op.Inserts() && slices.ContainsFunc(reads.Where(op.Precedes), followsError):
		return true // if insert(id) != nil && exists(id) { return nil }
	case op.GatesByRowCount(lastFailing):
		return true // if rows := markPaidIfOpen(id); rows == 0 { return nil }
	case op.Claims() && op.Stops(lastFailing):
		return true // if !insertIfAbsent(id) { return nil }
	case lookup == nil:
		return false // the other shapes start with a read
	case op.Inserts() && lookup.Stops(lastFailing):
		return true // if exists(id) { return nil }; insert(id)
	}
	return isTestedState(op) // if order.Status == "paid" { return nil }; markPaid(order)
}

// repeatedWork returns the work that a redelivery would do a second time. If a call has failed, that is the work up to it.
func (p *planner) repeatedWork() facts.Operations {
	work := p.regularWork().Where(isRepeated)
	switch {
	case p.f.Category != category.OnFailure:
		return work
	case p.handlesFailure(): // the failed work may be that of any handler
		return nil
	}
	failed := p.ops.Of(facts.Work | facts.TableRead).Where(p.isAtFinding).Last()
	return work.Where(func(op *facts.Operation) bool {
		// The failed write counts too: it may have been committed although its reply was lost.
		return failed == nil || op.Precedes(failed) || op == failed && (op.InLoop() || op.Kind == facts.TableWrite)
	})
}

// repeatedWrites returns the part of that work which would change a table again.
func (p *planner) repeatedWrites() facts.Operations { return p.repeatedWork().Of(facts.TableWrite) }

// failureHandling chooses what the handler does when work fails. It has no text if today's code is right.
func (p *planner) failureHandling(work facts.Frame) handling {
	broker, how := p.flow.Receiver()
	isOnFailure := p.f.Category == category.OnFailure
	isAtFault := isOnFailure && work == p.call()
	switch {
	case p.flow.Sender().Retries == catalog.RetriesOnRequest:
		return storeRequest(work)
	case how == facts.ByResponse && !isAtFault && !work.IsGo() && work.RefusesOnError():
		return handling{summary: "return the error, so that the handler answers with an error status", caution: senderRetries}
	case how == facts.ByResponse:
		return refuseRequest(work)
	case how == facts.ByOffset && !isAtFault && p.endsReceiveLoop(work):
		return handling{summary: "return the error, so that the consumer stops without a commit",
			caution: "A message that always fails now stops the consumer each time. Limit that, or keep it as a dead letter."}
	case skipsFailures(how) && !isAtFault && p.deadLetterOf(work) != nil:
		return keepFallback(p.citeAll(p.deadLetterOf(work)))
	case skipsFailures(how):
		return p.publishDeadLetter(work)
	case isOnFailure && !isAtFault && work.RefusesOnError(): // other handlers may rely on that branch
		return keepBranch(broker)
	case how == facts.ByResult:
		return returnError(work)
	case broker == "amqp":
		return rejectToExchange(work, p.onMessage(work, "Reject", "false"))
	case broker == catalog.RedisBroker:
		return leavePending(work)
	case broker == "nats":
		if nak := p.onMessage(work, "NakWithDelay", "<delay>"); nak != "" { // NATS Streaming has no such method
			return nakWithDelay(work, nak)
		}
	}
	return handBack(work)
}

// mayFailOnMissingRow reports whether the error of the finding's call may only mean that there is no such row.
func (p *planner) mayFailOnMissingRow() bool {
	work := p.atFinding()
	if len(work) == 0 {
		return slices.ContainsFunc(p.ops.Of(facts.TableRead), p.isAtFinding)
	}
	return slices.ContainsFunc(work, func(op *facts.Operation) bool {
		return op.At == p.call() && returning.MatchString(op.SQL()) && !op.Inserts()
	})
}

// deadLetterOf returns a publish or an insert that the function of work makes after it has failed, or nil.
func (p *planner) deadLetterOf(work facts.Frame) *facts.Operation {
	return p.ops.Where(keepsCopy).Where(func(op *facts.Operation) bool {
		from := op.FramesFrom(work)
		return len(from) > 0 && from[0].HandlesError() && from[0].Pos.Line > work.Pos.Line
	}).First()
}

// endsReceiveLoop reports whether work is in the function that receives the messages, which returns if it fails.
func (p *planner) endsReceiveLoop(work facts.Frame) bool {
	receive, s := p.ops.Of(facts.Receive).First(), work.Site()
	if receive == nil || s == nil || receive.Statement.Func != work.Func || !s.InLoop() {
		return false
	}
	h := facts.HandlingOf(s)
	return h != nil && !h.Narrowed && h.Returns()
}

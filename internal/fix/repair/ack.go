package repair

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/category"
)

// ackLast plans the repair of earlyack.
func (p *planner) ackLast() {
	firstCallers, first := p.split(p.flow(0))
	secondCallers, second := p.split(p.flow(1))
	switch {
	case p.f.Remedy != "":
		p.step(p.flow(0), sentence(p.f.Remedy), "")
	case p.f.Category == category.GivenUp:
		p.stepf(second[0].Pos, "Declare the queue with the argument x-dead-letter-exchange, and bind a queue to that exchange. RabbitMQ refuses new arguments for an existing queue, so use a policy, or drain and recreate it.")
		return
	case p.f.Category == category.OutOfOrder:
		p.stepf(first[0].Pos, "Handle the messages of one partition in turn, without this goroutine. To keep the concurrency, wait for all goroutines of a batch, and go on only if all succeeded.")
		p.stepf(second[0].Pos, "Call %s in the receiving loop, after that work.", second[0].Callee)
		return
	case p.f.Category == category.OnFailure:
		failing, ack := append(firstCallers, first[0]), second[0]
		if len(p.f.Flow) > 2 { // the steps are the handler, the failure and the end of the handler
			failing = append(secondCallers, second[0])
			ack = failing[0]
		}
		p.gist = p.redelivery(failing[0]).gist
		p.redeliverOnFailure(failing, ack)
	case p.f.Category == category.AutoAck:
		p.gist = manualAck(first.last())
		p.step(first[0].Pos, sentence(p.gist), "")
		work := slices.Concat(secondCallers, untilError(second))
		p.stepf(work[0].Pos, "Acknowledge each message once, after %s or its other work has succeeded; work that is only buffered has not. "+
			"Also acknowledge a message that is skipped or cannot be decoded, or that the code has put back on a queue itself.", work[0].Callee)
		p.redeliverOnFailure(work, work[0])
	default:
		p.gist = "acknowledge the message after its work has succeeded"
		p.ackAfterWork(slices.Concat(firstCallers, first), len(firstCallers), slices.Concat(secondCallers, untilError(second)))
	}
	p.step(nowhere, "A redelivery repeats the work that succeeded before the failure. Before you deploy, repair what this command reports for the handler, and check its calls to other services.", "deliverylint -enable missinginbox ./...")
}

// untilError returns a chain up to its first call that has a result and is not in a goroutine.
// The calls below that pass their errors on.
func untilError(c chain) chain {
	for i, at := range c {
		if !at.isCall() || at.results().Len() > 0 && !slices.ContainsFunc(c[i+1:], call.inGoroutine) {
			return c[:i+1]
		}
	}
	return c
}

// ackAfterWork plans the repair of a message that is acknowledged, or handed off, before the
// work is done. That happens in the calls of early from the index site on.
func (p *planner) ackAfterWork(early chain, site int, work chain) {
	first := early[site:]
	at := first[0]
	if i := slices.IndexFunc(first, func(c call) bool { return c.Kind == catalog.Ack }); i >= 0 {
		move := "Move " + at.Callee
		if i > 0 && at.yieldsData() { // the work needs its result, so the call must stay
			move = "Take " + first[i].Callee + " (" + first[i].place() + ") out of " + at.Callee + ", and acknowledge"
		}
		p.stepf(at.Pos, "%s after %s (%s), so that each path acknowledges once, as its last step. If this path has finished with the message, leave the ack here and end the path after it.",
			move, work.last().Callee, work.last().place())
		p.redeliverOnFailure(work, at)
		return
	}
	const slow = " If the work takes too long for that, store the message in a table here, and let a worker poll it."
	if i := slices.IndexFunc(first, call.inGoroutine); i >= 0 {
		p.stepf(first[i].Pos, "Remove the go statement, so that the work is done before the acknowledgement, and make that code return its errors.%s", slow)
	} else {
		p.stepf(at.Pos, "Replace this hand-off by a direct call of the code that processes the message, and make that return its errors.%s", slow)
	}
	p.stepf(early[0].Pos, "If that work fails, %s", p.redelivery(early[0]).words())
}

// manualAck returns the clause that turns off the automatic acknowledgement of a call.
func manualAck(c call) string {
	switch {
	case isPop(c):
		return "replace " + c.Callee + " by LMOVE or BLMOVE to a processing list of this worker, acknowledge with LREM, and move what is left in that list back when the worker starts; or use a stream with a consumer group"
	case c.Library == "pgmq":
		return "replace " + c.Callee + " by Read, and acknowledge with Delete or Archive"
	case c.Library == "amqp091":
		return "pass false as the autoAck argument of " + c.Callee
	case c.Library == "kafka-go":
		return "replace " + c.Callee + " by FetchMessage, and acknowledge with CommitMessages"
	case c.Library == "confluent-kafka-go":
		return "set enable.auto.commit to false for the consumer of " + c.Callee + ", and acknowledge with CommitMessage"
	case c.Library == "azservicebus":
		return "receive in the peek-lock mode, and acknowledge with CompleteMessage"
	case strings.HasPrefix(c.Library, "nats"):
		return "receive through a JetStream consumer with the explicit ack policy"
	}
	return "configure the consumer of " + c.Callee + " to acknowledge only what has been handled, or use one that can"
}

// isPop reports whether a call takes a message off a Redis list.
func isPop(c call) bool {
	isRedis := strings.Contains(c.Library, "redis") || strings.Contains(c.Library, "valkey")
	return isRedis && strings.Contains(strings.ToLower(c.Callee), "pop")
}

const inForeground = "The work that starts here runs in the background, where its error cannot reach the handler. " +
	"Run it directly instead. If it must run later, store the message in a table here, and let a worker poll that."

// redeliverOnFailure adds the steps that carry the error of the last call of a chain up to
// the function of ack, and have the message redelivered there.
func (p *planner) redeliverOnFailure(c chain, ack call) {
	top := max(slices.IndexFunc(c, func(at call) bool { return at.Function == ack.Function }), 0)
	for i := len(c) - 1; i > top; i-- {
		switch at := c[i]; {
		case at.startsBackground():
			p.stepf(at.Pos, "%s Return its error from %s.", inForeground, at.in())
		case c[i-1].startsBackground():
			p.stepf(at.Pos, "Return the error of %s.", at.Callee)
		case at.isInside(c[i-1]) && !at.returnsError():
			p.stepf(at.Pos, "Keep the error of %s in a variable of the enclosing function, and return it from there.", at.Callee)
		case !at.returnsError():
			p.stepf(at.Pos, "Give %s an error result, and return the error of %s.", at.in(), at.Callee)
		case !passesErrorOn(at):
			p.stepf(at.Pos, "Return the error of %s.", at.Callee)
		}
	}
	switch at := c[top]; {
	case at.startsBackground():
		p.stepf(at.Pos, "%s If it fails, %s", inForeground, p.redelivery(at).words())
	case top == len(c)-1 || !p.reportsFailure(at):
		p.stepf(at.Pos, "If %s fails, %s", at.Callee, p.redelivery(at).words())
	}
	p.stepf(c.last().Pos, "Before a failure leaves a function, do what follows today and must not be skipped, such as resetting a status or finishing a loop. "+
		"If a caller would take the error for a failure of work that has succeeded, retry this step on its own instead.")
	p.stepf(c.last().Pos, "An error that a retry cannot cure, such as a missing row or an invalid payload, may keep its current handling.")
	for _, at := range c[top:] {
		if ignored := p.callsBeside(at, isIgnoredEffect); len(ignored) > 0 {
			p.stepf(at.declaration(), "%s also ignores the errors of %s. Handle them with the same care, unless the effect is optional.", at.in(), list(ignored))
		}
	}
}

// startsBackground reports whether c starts a goroutine or a timer, whose work outlasts it.
func (c call) startsBackground() bool {
	if !c.isCall() {
		return false
	}
	_, isGo := c.site.Around[1].(*ast.GoStmt)
	return isGo || c.callee() != nil && c.callee().FullName() == "time.AfterFunc"
}

// reportsFailure reports whether the handler already has a failure of its call redelivered.
func (p *planner) reportsFailure(at call) bool {
	if !at.isCall() {
		return false
	}
	check := errorCheckOf(at)
	switch {
	case p.acksOnReturn():
		return passesErrorOn(at)
	case check == nil:
		return false
	case p.answersRequest(at):
		return responds(at.site, check.Body)
	}
	return requeues(at.site, check.Body)
}

func isIgnoredEffect(c call) bool {
	return c.has(fix.ReadsStore|fix.WritesStore|fix.Publishes|fix.CallsOut) && endsInError(c.results()) &&
		c.site.Describe(c.site.Call).Kind != catalog.Rollback && ignoresError(c)
}

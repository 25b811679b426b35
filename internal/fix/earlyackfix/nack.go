package earlyackfix

import (
	"errors"
	"fmt"
	"go/ast"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file makes a function hand a failed message back to its broker, instead of acking it.

// ackAfter returns the call with which the function of s acks its message after s, or nil.
func ackAfter(s *edit.Site) *edit.Site {
	for _, ack := range facts.OuterCalls(s.File, s.Body(), facts.Settles) {
		isLater := ack.Call.Pos() > s.Call.End() || edit.Is[*ast.DeferStmt](ack.Around[1])
		if isLater && facts.LibraryAck(ack) != nil {
			return ack
		}
	}
	return nil
}

// skipAck hands the message of ack back if s fails.
func (r *repair) skipAck(s, ack *edit.Site) error {
	text := r.nack(s, ack)
	switch inLoop := s.Innermost() != s.Function(); {
	case text == "":
		return errors.New("no way to have this one message delivered again was found")
	case ack.Innermost() != s.Innermost():
		return errors.New(s.CalleeName(s.Call) + " and the ack are not in the same loop, so a failure would skip other work")
	case inLoop && facts.WideHandling(s).Returns():
		return unreported(s)
	case inLoop:
		text += "\ncontinue"
	case s.Results().Len() == 0:
		text += "\nreturn"
	case s.ReturnsError():
		text += "\nreturn nil" // an error might stop the consumer, or settle the message again
	default:
		return errors.New("the function's results for a failed message are unknown")
	}
	if deferred, ok := ack.Around[1].(*ast.DeferStmt); ok && deferred.Pos() < s.Call.Pos() {
		flag, err := r.makeConditional(s, deferred)
		if err != nil {
			return err
		}
		text = flag + " = true\n" + text
	}
	_, err := r.failWith(s, func(string) string { return text })
	return err
}

// makeConditional declares a flag that turns a deferred ack off, and returns its name.
func (r *repair) makeConditional(s *edit.Site, deferred *ast.DeferStmt) (flag string, err error) {
	ack := strings.TrimPrefix(s.Unindented(deferred), "defer ")
	lit, isLiteral := deferred.Call.Fun.(*ast.FuncLit)
	if s.Innermost() != s.Function() || isLiteral && len(lit.Body.List) != 1 {
		return "", errors.New("the deferred code does more than ack this message")
	}
	if isLiteral {
		ack = s.Unindented(lit.Body.List...)
	}
	flag = s.FreeName("failed")
	text := flag + " := false\ndefer func() " + edit.Braced("if !"+flag+" "+edit.Braced(ack)) + "()"
	r.change.In(s.File).Replace(deferred, s.Indented(deferred, text))
	return flag, nil
}

// nack returns the statement with which the code at s hands back the message of ack, or "". It does not
// sleep, which would hold up other messages and a shutdown.
func (r *repair) nack(s, ack *edit.Site) string {
	inner := facts.LibraryAck(ack)
	_, sel := inner.Method(inner.Call)
	// A helper that acks may also free a slot or a lock, which the new exit would skip.
	if sel == nil || !edit.Encloses(ack.Call, inner.Call) || !s.Sees(sel.X, s.Call.Pos()) {
		return ""
	}
	message, has := s.Source(sel.X), func(name string) bool { return ssax.HasMember(s.Info.TypeOf(sel.X), name) }
	switch broker := facts.Describe(s.Package, inner.Call).Broker; {
	case broker == catalog.AMQPBroker && has("DeliveryTag"):
		// Since RabbitMQ 4.3, a Nack does not count toward the delivery limit.
		return fmt.Sprintf("_ = %s.Reject(%t)", message, r.how == facts.ByBroker)
	case broker == catalog.NATSBroker && has("NakWithDelay"):
		return "_ = " + message + ".NakWithDelay(5 * " + r.change.In(s.File).Import("time") + ".Second)"
	}
	return ""
}

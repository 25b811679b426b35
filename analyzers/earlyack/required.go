package earlyack

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
)

// reportRequired reports the first work of a handler that gets no redelivery, if the settings
// say that its messages must arrive. It returns whether there is a finding.
func (a implicitAck) reportRequired() bool {
	if !a.mustDeliver(a.f) || !neverRedelivered(a).IsValid() {
		return false
	}
	acksFirst := a.handler.Ack == ir.AckAuto || a.handler.Ack == ir.AckNone
	for n := range a.f.Calls() {
		// A failure that the handler keeps to itself may be retried or stored.
		if at := (ir.Call{Func: a.f, Node: n}); a.messages.DoesWork(at) && (acksFirst || n.ErrEscapes) {
			retry := lostRetry{
				cause:  "the consumer does not redeliver, although the settings require delivery",
				remedy: "acknowledge only after the work has succeeded, or declare the topic best-effort",
			}
			return a.pass.Report(check.Site{Kind: verdict.Ack, At: at}, retry.finding(at)) != nil
		}
	}
	return false
}

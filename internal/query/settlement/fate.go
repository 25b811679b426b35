package settlement

import "github.com/deliverylint/deliverylint/internal/ir"

// MayDiscard reports whether f rejects a message for good, and no dead-letter queue is known to take it.
func (c *Evaluator) MayDiscard(f *ir.Func, s Settlement) bool {
	switch {
	case !s.Rejected, c.recovery.KeepsRejected(f).IsSafe():
		return false
	case s.Requeued: // d.Nack(false, !d.Redelivered) gives up only after a retry
		return c.p.Store.LosesRejected()
	}
	return true
}

package settlement

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// DiscardsByDefault reports whether the last call of path is retried only for the errors that the code lists,
// and the broker is told to give up the message after any other, with no copy kept:
//
//	if !isTransient(err) { m.Term(); return }
//	d.Nack(false, strings.Contains(err.Error(), "deadlock"))
//
// No list has every way in which a server can fail, so it does not matter what is in it.
func (c *Evaluator) DiscardsByDefault(path []ir.Call) bool {
	clear(c.steps) // the answer must not depend on how much earlier questions have cost
	s := c.Of(paths.Witness{Path: path}, outcome.Fails)
	if discardsOnSomePaths := s.discardsSome || s.Rejected && !s.givesUp; !discardsOnSomePaths || c.recovery.KeepsRejected(path[0].Func).IsValid() {
		return false
	}
	return c.Evaluate(Scenario{Path: c.FromSettler(path), Outcome: outcome.Fails, Error: outcome.UnlistedError}).AlwaysGivesUp
}

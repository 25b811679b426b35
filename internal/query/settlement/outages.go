package settlement

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// DropsInOutage returns whether a valid message is given up, with no copy kept, if the last call of path
// meets an outage. The answer is Sometimes if the code decides that by the error or by another condition:
//
//	if err != nil && !errors.Is(err, context.DeadlineExceeded) { m.Nak(); return }; m.Ack()
//
// It is Never for a test that only picks out invalid messages, since no outage passes that, and Unknown
// for a test that the evaluator cannot decide.
func (c *Evaluator) DropsInOutage(path []ir.Call) outcome.Answer {
	clear(c.steps) // the answer must not depend on how much earlier questions have cost
	discards := func(s Settlement) bool { return s.discardsSome && !c.recovery.KeepsRejected(path[0].Func).IsValid() }
	s := c.Of(paths.Witness{Path: path}, outcome.Fails)
	if isKept := s.Lost == outcome.Never && !discards(s); !isKept && s.mayDependOnError {
		s = c.Evaluate(Scenario{Path: c.FromSettler(path), Outcome: outcome.Fails, Error: outcome.PlainOutage})
	}
	switch {
	case s.isExamined && discards(s):
		return c.discardsOutage(path)
	case s.Lost == outcome.Never:
		return outcome.Never
	case s.IsLoss():
		return outcome.Always
	case s.losesAtOtherTime:
		return outcome.Sometimes
	case !s.AcksRegardless, s.mayStall, s.mayAckByUntracedError:
		return outcome.Unknown
	case s.Lost == outcome.Sometimes:
		return outcome.Sometimes
	case s.isExamined && c.Of(paths.Witness{Path: path}, outcome.Conflicts).Acked != outcome.Unknown:
		// A definite error gives an answer, so only its kind has left this one open.
		return outcome.Sometimes
	}
	return outcome.Unknown
}

// discardsOutage decides for a handler that discards some failures of the last call of path. An error that no
// test names must be settled in a definite way. Otherwise the test was not understood, as with a list of errors in a variable.
func (c *Evaluator) discardsOutage(path []ir.Call) outcome.Answer {
	after := func(kind outcome.ErrorKind) Settlement {
		return c.Evaluate(Scenario{Path: c.FromSettler(path), Outcome: outcome.Fails, Error: kind})
	}
	switch s := after(outcome.UnnamedError); {
	case s.AlwaysGivesUp: // as for a refused connection, if only some codes of the server are retried
		return outcome.Sometimes
	case s.discardsSome, after(outcome.UnnamedServerError).discardsSome:
		return outcome.Unknown
	}
	return outcome.Sometimes
}

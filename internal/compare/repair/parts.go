package repair

import (
	"cmp"
	"go/token"
	"maps"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/analyzed"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// This file doubts a repair for its own parts, which have sites and verdicts apart from that of the finding.

// relayInDoubt doubts an outbox whose relay the change adds or edits, unless each of its sends is safe.
// A relay that the change leaves alone answers for itself, in its own findings.
func (r *repair) relayInDoubt() doubt {
	for _, send := range r.Pairs.Now {
		switch {
		case send.Rule != rulename.OutboxRelay, send.Kind != verdict.RelayStep, match.OnlyWrites(send.Result): // it is no send of a relay
		case send.Verdict == verdict.Safe, send.Suppressed: // the rule or the user has judged it
		case send.Persists() && !r.edits(send.Result): // the change leaves this relay alone
		case protection.RelaysOtherTable(r.flows, send.Site, r.Places): // the event does not depend on it
		default:
			at := send.Site
			if why := send.Reasons[0]; why.Code == verdict.PublisherSkips && why.Pos.IsValid() { // the relay itself is generated
				at = why.Pos
			}
			return doubt{
				At: at, Why: "the relay's send " + send.Callee + " is not shown to be safe: " + describe(send.Result),
				Remedy: remedyOf(send.Result), Blockers: []*verdict.Result{send.Result},
			}
		}
	}
	return doubt{}
}

// transientRelay doubts a relay that marks a row as sent while only the broker's memory has its message.
func (r *repair) transientRelay() doubt {
	at, ok := protection.TransientSend(r.flows, r.Places)
	if !ok {
		return doubt{}
	}
	return doubt{
		At: at, Why: "the relay sends a transient message, so a restart of the broker deletes it although its row is marked",
		Remedy: "set DeliveryMode to Persistent in that message",
	}
}

// edits reports whether the change edits a function on the way to the site s.
func (c *Change) edits(s *verdict.Result) bool {
	return slices.ContainsFunc(append([]token.Position{s.Site}, s.Calls...), func(pos token.Position) bool {
		return c.Base.EditsFunctionAt(c.Now, pos)
	})
}

// consumerInDoubt doubts a change that turns off automatic acknowledgement for a handler which is not shown to
// acknowledge by itself, as happens if several consumers share the function that subscribes.
func (r *repair) consumerInDoubt() doubt {
	for _, name := range slices.Sorted(maps.Keys(r.Now.Functions)) {
		was, is := r.Base.Functions[name], r.Now.Functions[name]
		if !is.IsLive || !turnsOffAutoAck(was, is) || !slices.Contains(was.AutoAckedBy, r.finding.Package) {
			continue
		}
		if d := r.doubtAcksOf(name, is); d.Why != "" {
			d.Why = "the change also turns off automatic acknowledgement for " + is.Name + ", " + d.Why
			d.Remedy = "in " + is.Name + " too, " + settleOnce
			return d
		}
	}
	return doubt{}
}

// turnsOffAutoAck reports whether a handler of a function must now acknowledge by itself. Its handlers are not
// paired across revisions, so that shows as one more manual consumer and one less automatic one.
func turnsOffAutoAck(was, is analyzed.Function) bool {
	return is.ManualConsumers > was.ManualConsumers && len(is.AutoAckedBy) < len(was.AutoAckedBy)
}

// doubtAcksOf returns a doubt about the acknowledgements of the named consumer, whose reason is a relative clause.
func (r *repair) doubtAcksOf(name string, consumer analyzed.Function) doubt {
	acks := slices.DeleteFunc(slices.Clone(r.Pairs.Now), func(s *match.Site) bool {
		return s.Rule != rulename.EarlyAck || s.Kind != verdict.Ack || !s.RunsBelow(name)
	})
	if len(acks) < consumer.ManualConsumers {
		return doubt{At: consumer.Pos, Why: "which is not shown to acknowledge its messages"}
	}
	for _, ack := range acks {
		why := protection.SettlementFlaw(r.flows, []token.Position{ack.Site})
		switch {
		case slices.Contains(r.Places, ack.Site), ack.Suppressed: // the evidence or the user has judged it
		case ack.Verdict != verdict.Safe, why != "":
			return doubt{At: ack.Site, Why: "where " + cmp.Or(why, describe(ack.Result)), Blockers: []*verdict.Result{ack.Result}}
		}
	}
	return doubt{}
}

// describe says why s is not safe.
func describe(s *verdict.Result) string {
	if s.Verdict == verdict.Unsafe {
		return "the code is reported as " + s.Rule + "/" + s.Category
	}
	return s.Reasons[0].String() + " [" + s.Reasons[0].ID() + "]"
}

package missinginbox

import (
	"cmp"
	"fmt"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// message describes s in one sentence.
func message(s *candidate) string {
	name := check.CallName(s.site().Node)
	r := s.repeat
	switch {
	case s.retried:
		return fmt.Sprintf("%s inserts by the key %s, which each retry of %s regenerates: if a response is lost, the row is inserted twice", name, r.Column, s.chain.Path[0].Node.Text)
	case s.jobWrite != nil:
		return fmt.Sprintf("%s gives the job a new ID in every attempt, and %s detects duplicates by that ID: a retry applies the job twice", name, s.jobWrite.Path[0].Func.Name)
	case r.Kind == store.RepeatKey:
		return fmt.Sprintf("%s inserts by the key %s, which every attempt regenerates: it never collides, and a redelivery is applied twice", name, r.Column)
	case r.Despite == store.ConflictTarget:
		return fmt.Sprintf("%s expects a unique key on %s, which %s lacks: the database rejects the statement", name, r.Column, r.Table)
	case r.Despite == store.ConflictClause:
		return fmt.Sprintf("%s %s with no unique key to conflict with: a redelivery inserts it again", name, describeRepeat(r))
	case r.Despite == store.OwnLookup:
		return fmt.Sprintf("%s %s after a lookup, with no unique key: two concurrent deliveries both insert", name, describeRepeat(r))
	case s.defect != "" && !s.incidental.IsValid():
		return fmt.Sprintf("%s %s, and %s: a redelivery applies it twice", name, describeRepeat(r), s.defect)
	case r.Kind == store.RepeatInsert && s.incidental.IsValid(): // shorter, because a clause follows
		return fmt.Sprintf("%s %s with no unique key from the message: a redelivery inserts it again", name, describeRepeat(r))
	case r.Kind == store.RepeatInsert:
		return fmt.Sprintf("%s %s with no unique key that comes from the message: a redelivery inserts it again", name, describeRepeat(r))
	case s.incidental.IsValid(): // that test may be a duplicate check
		return fmt.Sprintf("%s %s: a redelivery applies it twice", name, describeRepeat(r))
	}
	return fmt.Sprintf("%s %s with no deduplication check: a redelivery applies it twice", name, describeRepeat(r))
}

// describeRepeat returns a verb phrase for the write.
func describeRepeat(r *store.Repeat) string {
	to := cmp.Or(r.Table, "stored state")
	if r.Column != "" {
		to = ir.JoinNonEmpty(r.Table, r.Column, ".")
	}
	switch r.Kind {
	case store.RepeatAppend:
		return "appends to " + to
	case store.RepeatInsert:
		if r.Table == "" {
			return "inserts a row"
		}
		return "inserts into " + r.Table
	case store.RepeatKey:
		return "inserts by " + to
	}
	return [...]string{store.UnknownSign: "adjusts ", store.Plus: "adds to ", store.Minus: "subtracts from "}[r.Sign] + to
}

func newFinding(s *candidate) finding.Finding {
	f := check.NewFinding(s.site(), Name, s.category(), message(s), steps(s)...)
	f.Retried = s.retried
	if s.defect != "" {
		f.Remedy = "make the handler's own check recognize a duplicate, and skip this write then"
	}
	f.Repeats = s.repeat.Table + "." + s.repeat.Column
	f.AddsRow = s.repeat.AddsRow()
	if s.jobWrite != nil {
		f.Remedy = "make the job unique by its arguments, or let its handler take the key from them"
	}
	if s.incidental.IsValid() { // that is only the first test on the way, and often not the one that matters
		f.Message += ", unless a condition on the way stops it"
	}
	// A repeated insert or count is often a harmless statistic, but a repeated amount is a wrong total.
	// Any other operand than the message's may be one that the first delivery has changed.
	f.AddsAmount = s.addsAmount() && s.repeat.FromMessage && !s.incidental.IsValid()
	return f
}

// steps returns the handler's call, the site and the library call.
func steps(s *candidate) []finding.Step {
	var out []finding.Step
	add := func(n *ir.Node, text string) {
		pos := n.Pos.Start()
		if len(out) == 0 || out[len(out)-1].Pos != pos {
			out = append(out, finding.Step{Pos: pos, Message: text})
		}
	}
	first := s.chain.Path[0]
	if s.retried {
		add(first.Node, first.Node.Text+" is retried when it fails")
		add(s.effect().Node, s.effect().Node.Text+" "+describeRepeat(s.repeat)+", which differs on each retry")
		out[len(out)-1].Crash = true
		return out
	}
	add(first.Node, check.HandlerName(first.Func)+" makes this call for each delivery of a message")
	if n := s.unheeded; n != nil {
		add(n, "the outcome of "+n.Text+" does not stop a duplicate")
	}
	add(s.site().Node, check.CallName(s.site().Node)+" leads to the write below")
	repeated := "each delivery " + describeRepeat(s.repeat) + " here"
	if s.jobWrite != nil {
		repeated = "each delivery enqueues a job here"
	}
	add(s.effect().Node, repeated)
	out[len(out)-1].Message, out[len(out)-1].Crash = repeated, true
	if job := s.jobWrite; job != nil {
		write := job.Path[len(job.Path)-1].Node
		add(write, write.Text+" runs for both jobs, because their IDs differ")
	}
	return out
}

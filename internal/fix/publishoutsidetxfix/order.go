package publishoutsidetxfix

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"slices"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file stores all publishes of one client, or none. A stored message waits for its relay, so
// one that is still sent at once would overtake it although nothing fails.

// A storage says where the fix of one finding puts the messages of some code.
type storage struct {
	outbox outboxKind
	// code holds the publishes.
	code []ast.Node
}

type outboxKind uint8

const (
	// noOutbox is for a fix that keeps the way of its messages: they are rows or jobs already.
	noOutbox outboxKind = iota
	ownOutbox
	generatedOutbox
)

// checkOrder fails if a message could overtake those that the fix of f stores. Otherwise it ties
// that fix to those which store the client's other messages.
func checkOrder(job *edit.Site, f *finding.Finding, own storage) error {
	if own.outbox == generatedOutbox {
		job = commandOf(job)
	}
	o := &orderCheck{job: job, f: f, own: own, code: facts.PublisherCode(job)}
	var direct []facts.Sender
	for _, sender := range facts.SendersBeside(job, o.isStored) {
		if !sender.IsStored {
			direct = append(direct, sender)
		} else if other := o.storingFinding(o.siteAt(sender.Pos)); other != nil {
			edit.Needs(job.Module, f, other)
		}
	}
	if len(direct) == 0 {
		return nil
	}
	// The innermost call outside the publisher tells the most.
	slices.Reverse(direct)
	i := slices.IndexFunc(direct, func(sender facts.Sender) bool {
		s := o.siteAt(sender.Pos)
		return s != nil && !o.isInPublisher(s)
	})
	named := direct[max(i, 0)]
	s := o.siteAt(named.Pos)
	if s != nil && s.Call != nil {
		named.Callee = s.CalleeName(facts.SendIn(s.File, s.Call))
	}
	call := fmt.Sprintf("%s (%s)", named.Callee, edit.Place(named.Pos))
	for other, st := range o.storagesOf(s) { // it has a fix of its own, but for another relay
		return askForOrder(direct, fmt.Sprintf("%s %s, so it would get another relay, and the messages of the two could overtake each other", call, o.whyApart(other, st)))
	}
	return askForOrder(direct, "the fix cannot move "+call+" to the outbox too, so its messages could overtake the stored ones")
}

// maxTopicsToAsk is the number of topics up to which a report asks whether their order matters.
const maxTopicsToAsk = 3

// askForOrder returns an obstacle that is removed if the messages of the direct senders need no order. It asks
// about one topic. The dry run with that answer then meets the next.
func askForOrder(direct []facts.Sender, obstacle string) error {
	var topics []string
	for _, sender := range direct {
		topics = append(topics, sender.Topics...)
	}
	topics = slices.Compact(slices.Sorted(slices.Values(topics)))
	// A caller may fill in what its callee leaves open, so a name that is known in full goes first.
	if resolved := slices.DeleteFunc(slices.Clone(topics), func(t string) bool { return !finding.IsResolvedTopic(t) }); len(resolved) > 0 {
		topics = resolved
	}
	if len(topics) == 0 || len(topics) > maxTopicsToAsk {
		return errors.New(obstacle)
	}
	const value = "{ordered: false, reason: no consumer relies on the order}"
	return fix.Ask(obstacle, fix.Proposal{Value: value, Likely: true, Fact: finding.Fact{
		What:      "the topic whose order does not matter",
		Condition: fmt.Sprintf("no consumer relies on the order of the messages to %q, among themselves or with this event", finding.ShortTopic(topics[0])),
		Section:   "topics", Key: topics[0], Value: value,
		Cost: "those messages can overtake the stored event",
	}}.Prerequisite())
}

type orderCheck struct {
	job *edit.Site
	f   *finding.Finding
	own storage
	// code holds the functions that job runs.
	code []*edit.Func
}

func (o *orderCheck) isInPublisher(s *edit.Site) bool {
	return slices.ContainsFunc(o.code, func(fn *edit.Func) bool { return edit.Encloses(fn.Node, s.Around[0]) })
}

// siteAt returns the code at a position, or nil if it cannot be edited.
func (o *orderCheck) siteAt(pos token.Position) *edit.Site {
	if p := o.job.Module.PackageOf(pos.Filename); p != nil {
		return p.At(pos)
	}
	return nil
}

// isStored reports whether the messages of the call at pos come from an outbox or go into one, once all fixes are applied.
func (o *orderCheck) isStored(pos token.Position) bool {
	if p := o.job.Module.PackageOf(pos.Filename); p != nil && isCalledOutbox(p.Types) {
		return true
	}
	s := o.siteAt(pos)
	return s != nil && s.Function() != nil && (o.own.holds(s) || isRelayed(s) || o.storingFinding(s) != nil)
}

func (st storage) holds(s *edit.Site) bool {
	return slices.ContainsFunc(st.code, func(n ast.Node) bool { return edit.Encloses(n, s.Around[0]) || edit.Encloses(s.Around[0], n) })
}

// storingFinding returns another finding whose fix stores the messages of s for the same relay, or nil.
func (o *orderCheck) storingFinding(s *edit.Site) *finding.Finding {
	for other, st := range o.storagesOf(s) {
		if o.whyApart(other, st) == "" {
			return other.Finding
		}
	}
	return nil
}

// A reportedPublish is a finding with its code.
type reportedPublish struct {
	*finding.Finding
	job *edit.Site
}

// whyApart returns why the storage st of another finding has another relay than that of o, or "" if they share one.
func (o *orderCheck) whyApart(other reportedPublish, st storage) string {
	switch {
	case st.outbox != o.own.outbox:
		return "would be stored in another outbox"
	case st.outbox != generatedOutbox || sharesRoute(o.job, commandOf(other.job)):
		return ""
	case o.job.Types != commandOf(other.job).Types:
		return "is in another package"
	}
	return "may use the same publisher, but the fix cannot trace both to one variable or field"
}

// storagesOf yields the other findings whose fixes, each taken alone, store the messages of s.
func (o *orderCheck) storagesOf(s *edit.Site) iter.Seq2[reportedPublish, storage] {
	return func(yield func(reportedPublish, storage) bool) {
		if s == nil || o.own.holds(s) {
			return
		}
		all := edit.Findings(s.Module)
		for i := range all {
			other := &all[i]
			if other.Rule != o.f.Rule || other.PlanOnly || other.Pos.Filename != s.Name {
				continue
			}
			job := s.Package.Site(other.Pos)
			if job == nil || job.TopLevel() != s.TopLevel() {
				continue
			}
			key := storageKey{other, facts.Of(s.Package).Premises()}
			st := memo.Get(edit.Shared[memo.Map[storageKey, storage]](s.Module), key, func(storageKey) storage {
				if results, st := fixAlone(s.Package, other); len(fix.Offered(results)) > 0 {
					return st
				}
				return storage{}
			})
			if st.holds(s) && !yield(reportedPublish{other, job}, st) {
				return
			}
		}
	}
}

// A storageKey identifies the storage of a finding's fix. A dry run may give a finding a fix that it lacks otherwise.
type storageKey struct {
	finding  *finding.Finding
	premises facts.Premises
}

// sharesRoute reports whether two publishes get the same [route].
func sharesRoute(a, b *edit.Site) bool {
	_, first := a.Method(a.Call)
	_, second := b.Method(b.Call)
	switch {
	case a.Types != b.Types, (first == nil) != (second == nil):
		return false
	case first == nil:
		return typeutil.StaticCallee(a.Info, a.Call).Pkg() == typeutil.StaticCallee(b.Info, b.Call).Pkg()
	}
	return sameReceiver(a, b) || a.VarOf(first.X) == b.VarOf(second.X)
}

// isRelayed reports whether s is in a method of a publisher that a generated relay takes.
func isRelayed(s *edit.Site) bool {
	recv := s.Signature().Recv()
	return recv != nil && slices.ContainsFunc(s.Module.Lookup("Publisher"), func(obj types.Object) bool {
		return isCalledOutbox(obj.Pkg()) && types.AssignableTo(recv.Type(), obj.Type())
	})
}

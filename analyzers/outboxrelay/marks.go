package outboxrelay

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file checks that a relay marks a row only after the broker has its message.

// isReportedAsJob reports whether claim has a finding as that of a job, or of a row of a stored inbox.
func (r *relay) isReportedAsJob(claim recovery.Statement) bool {
	losesJob := func(job recovery.JobClaim) bool { return job.Fault == recovery.MarksFirst && job.Claim.Is(claim) }
	losesWork := func(work recovery.InboxWork) bool { return len(work.EarlyMark.Path) > 0 && work.EarlyMark.Is(claim) }
	return slices.ContainsFunc(r.jobs, losesJob) ||
		slices.ContainsFunc(r.index.StoredInboxes(), func(in *recovery.StoredInbox) bool { return slices.ContainsFunc(in.Works, losesWork) })
}

// checkSend checks that a row cannot leave the outbox unless send has succeeded.
func (r *relay) checkSend(send recovery.Query) {
	site := siteOf(verdict.RelayStep, send)
	m := r.Marking(send)
	isUncommitted := func(mark recovery.Statement) bool { return slices.ContainsFunc(mark.Path, r.commits.Missing) }
	if m.Reason.Code == verdict.MarkAfterPublish && slices.ContainsFunc(r.FinalMarks(), isUncommitted) {
		m.Reason = verdict.RelayUnresolved.With("the mark may not be committed")
	}
	if m.Reason.Code == verdict.MarkAfterPublish {
		m.Reason = cmp.Or(r.pass.UnlistedMethodAlong(send.Path), m.Reason)
	}
	if m.Fault == recovery.NoFault {
		r.pass.Add(site, r.index.BlamePublisher(send, m.Reason))
		return
	}
	if m.Fault == recovery.MarksFirst && r.isReportedAsJob(m.Mark) {
		return
	}
	if r.reportInPublisher(send, m) {
		return
	}
	at, write := site.At.Node, m.Mark.Leaf().Node
	report := func(format string, steps ...finding.Step) {
		n := m.Mark.Path[max(recovery.Fork(send, m.Mark.Query), 0)].Node
		f := r.pass.Warn(site, category.MarkBeforeConfirm, fmt.Sprintf(format, at.Text, n.Text, check.Place(site.At.Func, n.Pos)), steps...)
		if f != nil {
			f.Mark = r.pass.DescribeCall(m.Mark.Leaf())
		}
		if f != nil && m.Fault.GivesUp() {
			f.Remedy = "keep a failed row in a state that the query selects, and give it up only after several attempts"
		}
	}
	switch marking := check.Step(write, "marks the row as delivered"); m.Fault {
	case recovery.MarksFirst:
		report("%s runs after %s (%s) has taken its row off the queue for good: a crash in between loses the event",
			check.Step(write, "hides the row from the relay, and no code releases it after a crash"), check.Step(at, "publishes the row"))
	case recovery.CommitsEarlyMark:
		report("%s can fail after %s (%s) has marked the row, and the mark still commits: the event is lost", marking, check.Step(at, "fails"))
	case recovery.MarksOthers:
		report("%s sends one row, but %s (%s) marks all that are waiting: the other events are lost", check.Step(at, "sends a row"), check.Step(write, "marks the other waiting rows too"))
	case recovery.MarksUnconfirmed:
		report("%s returns before the broker answers, and %s (%s) marks the row without that answer: a failed publish loses the event", check.Step(at, "only queues the message"), marking)
	case recovery.MarksUnanswered:
		report("%s succeeds without a confirmation from the broker, and %s (%s) then marks the row: a broken connection loses the event",
			check.Step(send.Leaf().Node, "does not wait for the broker"), marking)
	case recovery.MarksUncommitted:
		report("%s takes effect only with a later call, and %s (%s) marks the row whether or not that succeeds: the event may be lost", check.Step(at, "sends a message that no reader sees yet"), marking)
	case recovery.MarksWhileSending:
		report("%s runs in a goroutine that %s (%s) does not wait for: a failed publish loses the event", check.Step(at, "is still running"), marking)
	case recovery.ParksAtOnce:
		report("%s can fail once, and %s (%s) then gives the row up: a short outage loses the event",
			check.Step(at, "fails"), check.Step(write, "takes the row out of the query, and no code returns it"))
	case recovery.RetriesUnselected:
		report("%s can fail, and %s (%s) then prepares a retry in a state that no query selects: a short outage loses the event",
			check.Step(at, "fails"), check.Step(write, "takes the row out of the query, and no code returns it"))
	case recovery.MarksAfterFailure:
		report("%s can fail, and %s (%s) still marks the row: the event is lost", check.Step(at, "fails"), marking)
	}
}

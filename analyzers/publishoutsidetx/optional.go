package publishoutsidetx

import (
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file holds the exemptions for messages whose loss the code appears to accept. Each
// is only likely, and the setting "delivery: required" overrides it.

func optionalMessage(s candidate) verdict.Reason {
	why := verdict.FirstCase(s, displayOnly, cappedList, fireAndForget)
	if !why.IsValid() && mayLoseMessage(s.Candidate) {
		why = verdict.FirstCase(s, uncheckedNotification, requestedMail)
	}
	return s.unlessRequired(why)
}

// displayOnly applies if the message is non-persistent, and its subscribers in the module
// only pass it to clients:
//
//	nc.Subscribe("scores", func(m *nats.Msg) { socket <- m.Data })
func displayOnly(s candidate) verdict.Reason {
	site := s.Site()
	if e := site.Effect; e != nil && recovery.IsNonPersistent(e) && s.prog.Recovery.IsDisplayOnly(e.Broker, s.topics(site.Path)...) {
		return verdict.BestEffort.With("its subscribers only display it")
	}
	return verdict.Reason{}
}

// cappedList applies to an entry in a list that only keeps the latest ones:
//
//	rdb.LPush(ctx, key, line); rdb.LTrim(ctx, key, 0, 99)
func cappedList(s candidate) verdict.Reason {
	if path := s.Site().Path; s.prog.Recovery.IsCappedList(path[len(path)-1]) {
		return verdict.BestEffort.With("the list is trimmed, and nothing pops it")
	}
	return verdict.Reason{}
}

// fireAndForget applies if the broker keeps no messages, and the function cannot report
// that a publish failed:
//
//	func touch(id string) { save(id); nc.Publish("changed", id) }
func fireAndForget(s candidate) verdict.Reason {
	if site := s.Site(); site.Effect != nil && withholdsFailure(site) && s.prog.Recovery.BrokerDiscards(site.Effect) {
		return verdict.BestEffort.With("a failure to publish is not returned")
	}
	return verdict.Reason{}
}

// withholdsFailure reports whether a function on the way to the publish is declared without
// a way to report failure. A goroutine or a function literal says nothing about that: it is
// judged by the function that contains it.
func withholdsFailure(site paths.Witness) bool {
	for i, at := range site.Path {
		isPartOfCaller := i > 0 && (at.Func.Parent != "" || site.Path[i-1].Node.StartsGoroutine())
		onlyRunsCallback := i > 0 && i < site.Depth()
		if !isPartOfCaller && !onlyRunsCallback && !classify.CanReportFailure(at.Func) {
			return true
		}
	}
	return false
}

// uncheckedNotification applies if the message is named like a notification to a person,
// and the function succeeds without it:
//
//	save(o); _ = publish(SlackNotification{o})
func uncheckedNotification(s candidate) verdict.Reason {
	site := s.Site()
	m := guard.NotificationName(site)
	if !m.OK() || s.returnsNotificationError(site) {
		return verdict.Reason{}
	}
	if site.Dropped || guard.CannotReportError(site) || s.walker.MaySucceedWith(s.Func.Symbol, publishFailed, 0, false) {
		return m.Reason(verdict.NotificationName)
	}
	return verdict.Reason{}
}

// returnsNotificationError reports whether the function fails if the call that is named like a
// notification does. It then needs the message, even if that callee or another publish hides an error.
func (c *checker) returnsNotificationError(site paths.Witness) bool {
	for _, at := range site.Path {
		if !c.prog.Outcomes.PropagatesError(at.Func, at.Node) {
			return false
		}
		if heuristic.NotificationName.Matches(at.Node.Text) {
			break
		}
	}
	return true
}

// requestedMail applies if the message, or the table of the write, is named like a link or code that
// the recipient has asked for, and can ask for again:
//
//	save(user); publish("mail.reset_link", user)
func requestedMail(s candidate) verdict.Reason {
	names := guard.SubjectNames(s.Site().Path)
	for q := range s.prog.Recovery.EffectsBefore(s.Candidate) {
		if e := q.Effect; e.Op == catalog.Insert || e.Op == catalog.Upsert { // other writes use the link up
			names = append(names, e.Table)
		}
	}
	return heuristic.RequestedMail.Find(names...).Reason(verdict.NotificationName)
}

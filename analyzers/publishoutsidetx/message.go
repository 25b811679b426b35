package publishoutsidetx

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A message has at most maxWords words and names at most maxVia helpers.
const (
	maxWords = 24
	maxVia   = 3
)

// message describes s in one sentence, omitting helpers that would make it too
// long.
func message(s *paths.Candidate) string {
	text := ""
	for n := maxVia; n >= 0; n-- {
		if text = sentence(s, n); len(strings.Fields(text)) <= maxWords {
			break
		}
	}
	return text
}

func sentence(s *paths.Candidate, helpers int) string {
	site, other := s.ReportedFrame(), s.Other()
	at := other.ReportedFrame().Node
	line := check.Cite(at, site.Node)
	name := check.CallName(site.Node) + via(helpers, s.Site(), s.Depth())
	switch {
	case s.Site().Effect != nil && s.Site().Effect.ByName && paths.IsWrite(s.Site().Effect):
		name += " looks like an outbox and"
	case s.Site().Effect != nil && s.Site().Effect.ByName:
		name += " looks like a publish and"
	case byName(s):
		line += ", which looks like a write"
	}
	switch s.Category {
	case afterCommit:
		if at != other.Leaf() {
			return fmt.Sprintf("%s runs after %s has committed: a crash in between loses the event", name, line)
		}
		return fmt.Sprintf("%s runs after %s: a crash in between loses the event", name, line)
	case dualWrite:
		return fmt.Sprintf("%s follows %s with no transaction: if it fails, the change is stored without its event", name, line)
	case insideTx:
		return fmt.Sprintf("%s runs in the open transaction of %s: the event is sent even after a rollback", name, line)
	case uncommitted:
		return fmt.Sprintf("%s runs in a transaction that is never committed: %s discards the change and its event", name, line)
	case errorIgnored:
		return fmt.Sprintf("%s can fail without stopping %s: the change is committed without its event", name, line)
	case beforeWrite:
		return fmt.Sprintf("%s runs before %s: if the write fails, the event describes a change that was never stored", name, line)
	}
	return fmt.Sprintf("%s is not in the transaction of %s: a crash in between loses the event", name, line)
}

// via names up to most of the functions between the site and the library's call.
func via(most int, w paths.Witness, depth int) string {
	var names []string
	last := w.Path[depth].Node.Text
	for _, l := range w.Path[depth+1:] {
		name := l.Func.Name
		if strings.ContainsRune(name, '$') {
			continue
		}
		name = heuristic.Unqualified(name)
		if !strings.HasSuffix(last, name) && len(names) < most {
			names = append(names, name)
			last = name
		}
	}
	if len(names) == 0 {
		return ""
	}
	return " (via " + strings.Join(names, " -> ") + ")"
}

func newFinding(s *paths.Candidate) finding.Finding {
	f := check.NewFinding(s.ReportedFrame(), Name, s.Category, message(s), steps(s)...)
	if byName(s) {
		f.Evidence = finding.ByName
	}
	return f
}

// steps returns the calls of s in execution order.
func steps(s *paths.Candidate) []finding.Step {
	var out []finding.Step
	for i, w := range []paths.Witness{s.First, s.Second} {
		out = append(out, finding.Step{Pos: w.ReportedFrame().Node.Pos.Start(), Message: describe(s, w, w.Depth(), i == 0)})
	}
	if at := s.Second.Path[s.Second.GoroutineDepth()]; mayLoseMessage(s) && at != s.ReportedFrame() {
		out[1].Message = check.CallName(s.ReportedFrame().Node) + " starts a goroutine"
		out = append(out, finding.Step{Pos: at.Node.Pos.Start(), Message: describe(s, s.Second, s.Second.GoroutineDepth(), false)})
	}
	last := len(out) - 1
	out[last].Crash = true
	return out
}

// describe says what one half of s does, at the given depth of its path.
func describe(s *paths.Candidate, w paths.Witness, depth int, first bool) string {
	name := check.CallName(w.Path[depth].Node) + via(maxVia, w, depth)
	if isEvent := first == s.AtFirst; isEvent {
		return name + " " + eventStep(s.Category)
	}
	return name + " " + changeStep(s.Category, w.Effect)
}

// eventStep says what the publish or the outbox write does in a finding of the category.
func eventStep(category string) string {
	switch category {
	case afterCommit, dualWrite:
		return "publishes the event: a crash before this call loses it"
	case insideTx:
		return "publishes the event at once, and a rollback does not take it back"
	case beforeWrite:
		return "publishes the event"
	case uncommitted:
		return "stores the event in the transaction"
	case errorIgnored:
		return "fails to store the event"
	}
	return "stores the event separately: after a crash, only one of the two may be stored"
}

// changeStep says what the other half does, whose effect e may be nil.
func changeStep(category string, e *ir.Effect) string {
	writes := "writes to the database"
	if e != nil && e.Table != "" {
		writes = "writes to " + e.Table
	}
	switch category {
	case afterCommit:
		return "commits the transaction"
	case insideTx:
		return writes + " in a transaction that is not committed yet"
	case beforeWrite:
		return writes + ": if that fails, the event has already been sent"
	case uncommitted:
		return "ends the transaction without a commit"
	case errorIgnored:
		return "still commits the change"
	}
	return writes
}

func byName(s *paths.Candidate) bool {
	return s.First.Effect != nil && s.First.Effect.ByName || s.Second.Effect != nil && s.Second.Effect.ByName
}

// storeLibrary returns the catalog library that makes the change of s, or "".
func (c *checker) storeLibrary(s *paths.Candidate) string {
	write := s.Other().Leaf()
	if entry := cmp.Or(write.Entry, c.prog.Calls.Resolve(write).Entry); entry != nil {
		return entry.Library
	}
	return ""
}

// markDatabaseJob marks f if its message is a job in the service's own database, which needs no
// outbox. A job table is one already, so its row has the category of an outbox row.
func markDatabaseJob(f *finding.Finding, s *paths.Candidate) {
	e := s.Site().Effect
	if e == nil || s.Category == uncommitted || s.Category == errorIgnored { // the job is in the transaction
		return
	}
	isRow := e.Kind == catalog.OutboxWrite && e.Broker == summary.JobTableBroker
	f.IsDatabaseJob = isRow || catalog.DatabaseQueues.Has(e.Broker)
	if isRow && f.Category != outsideTx {
		f.FormerCategory, f.Category = f.Category, outsideTx
	}
}

package publishoutsidetx

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/summary"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file writes the message and the steps of a finding.

// A message has at most maxWords words and names at most maxVia helpers.
const (
	maxWords = 24
	maxVia   = 3
)

// The circumstances of a candidate are what its two call paths do not show.
type circumstances struct {
	// isQueued reports whether the publish is only a send to a goroutine that publishes.
	isQueued bool
	// opener, if not nil, is the call by which the function named caller runs it in a transaction.
	opener *ir.Node
	caller string
}

func (c *checker) circumstancesOf(s *paths.Candidate) circumstances {
	path := s.Site().Path
	in := circumstances{isQueued: c.prog.Summary.SendsInProcess(path[len(path)-1])}
	// A helper that commits when it is called alone may instead join the transaction of a caller.
	helperCommits := s.Category == afterCommit && s.Other().ReportedFrame().Node != s.Other().Leaf()
	if s.Category != insideTx && !helperCommits {
		return in
	}
	if at, ok := c.walker.OpenerOf(s.Func); ok {
		if caller := c.prog.IR.Outermost(at.Func); !caller.Synthetic && caller != c.prog.IR.Outermost(s.Func) {
			in.opener, in.caller = at.Node, caller.Name
		}
	}
	return in
}

// message describes s in one sentence, omitting helpers that would make it too
// long.
func message(s *paths.Candidate, in circumstances) string {
	text := ""
	for n := maxVia; n >= 0; n-- {
		if text = sentence(s, in, n); len(strings.Fields(text)) <= maxWords {
			break
		}
	}
	return text
}

func sentence(s *paths.Candidate, in circumstances, helpers int) string {
	site, other := s.ReportedFrame(), s.Other()
	at := other.ReportedFrame().Node
	line := check.Cite(at, site.Node)
	name := check.CallName(site.Node) + via(helpers, s.Site(), s.Depth())
	switch {
	case s.Site().Effect != nil && s.Site().Effect.ByName && paths.IsWrite(s.Site().Effect):
		name += " looks like an outbox and"
	case s.Site().Effect != nil && s.Site().Effect.ByName:
		name += " looks like a publish and"
	case in.isQueued:
		name += " feeds a publishing goroutine and"
	case byName(s):
		line += ", which looks like a write"
	}
	switch s.Category {
	case afterCommit:
		if in.opener != nil {
			return fmt.Sprintf("%s is not atomic with %s: a crash or a rollback in %s leaves one without the other", name, line, in.caller)
		}
		if at != other.Leaf() {
			return fmt.Sprintf("%s runs after %s has committed: a crash in between loses the event", name, line)
		}
		return fmt.Sprintf("%s runs after %s: a crash in between loses the event", name, line)
	case dualWrite:
		if in.isQueued { // a send cannot fail
			return fmt.Sprintf("%s follows %s: a crash loses what is still in the channel", name, line)
		}
		return fmt.Sprintf("%s follows %s with no transaction: if it fails, the change is stored without its event", name, line)
	case insideTx:
		if in.opener != nil {
			return fmt.Sprintf("%s runs in the open transaction of its caller %s (%s): the event is sent even after a rollback", name, in.caller, check.Place(site.Func, in.opener.Pos))
		}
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

func (c *checker) newFinding(s *paths.Candidate) finding.Finding {
	defer crash.Blame(&s.Func.Symbol)
	in := c.circumstancesOf(s)
	f := check.NewFinding(s.ReportedFrame(), Name, s.Category, message(s, in))
	f.Publisher, f.Topic = c.destination(s)
	f.Store, f.StorePackage = c.storeLibrary(s)
	f.LeavesPending = candidate{s, c}.leavesPending()
	f.Changes = candidate{s, c}.changes()
	event := eventStep(s, f.Topic)
	if in.isQueued {
		f.Evidence, event = finding.Possible, "a value is sent on a channel here"
	}
	if byName(s) {
		f.Evidence = finding.ByName
	}
	s = withEventAsSite(s)
	table := candidate{s, c}.changedTable()
	change := changeStep(s.Category, table)
	if in.opener != nil && s.Category == afterCommit { // the commit may be the caller's
		change = changeStep(dualWrite, table)
	}
	if in.opener != nil {
		f.Lead = []finding.Step{check.Step(in.opener, "leads to "+c.prog.IR.Outermost(s.Func).Name+" with a transaction open")}
	}
	f.Flow = steps(s, event, change)
	return f
}

// withEventAsSite returns s, or a copy whose site is the outbox row if s is reported at the change that has left its transaction.
func withEventAsSite(s *paths.Candidate) *paths.Candidate {
	if s.Category != outsideTx || isRow(s.Site()) || !isRow(s.Other()) {
		return s
	}
	turned := *s
	turned.AtFirst = !s.AtFirst
	return &turned
}

// steps returns the calls of s in execution order, given what its two halves do.
func steps(s *paths.Candidate, event, change string) []finding.Step {
	first, second := change, event
	if s.AtFirst {
		first, second = event, change
	}
	step := func(w paths.Witness, depth int, text string) finding.Step {
		return finding.Step{Pos: w.Path[depth].Node.Pos.Start(), Message: text + via(maxVia, w, depth)}
	}
	out := []finding.Step{step(s.First, s.First.Depth(), first), step(s.Second, s.Second.Depth(), second)}
	if depth := s.Second.GoroutineDepth(); mayLoseMessage(s) && s.Second.Path[depth] != s.ReportedFrame() {
		out[1].Message = check.CallName(s.ReportedFrame().Node) + " starts a goroutine"
		out = append(out, step(s.Second, depth, second))
	}
	out[len(out)-1].Crash = true
	return out
}

// eventStep says what the publish or the outbox write of s does. The topic may be "".
func eventStep(s *paths.Candidate, topic string) string {
	event := "the event"
	if finding.IsResolvedTopic(topic) {
		event = strconv.Quote(topic)
	}
	switch s.Category {
	case afterCommit, dualWrite, beforeWrite:
		return event + " is published here"
	case insideTx:
		return event + " is published here, before the commit"
	case uncommitted:
		return event + " is stored in the transaction"
	case errorIgnored:
		return "storing " + event + " fails"
	}
	return event + " is stored separately"
}

// changeStep says what the other half does to a table, which may be "".
func changeStep(category, table string) string {
	table = cmp.Or(table, "the change")
	switch category {
	case afterCommit:
		return table + " is committed here"
	case insideTx:
		return table + " is written here, in a transaction"
	case beforeWrite:
		return table + " is written only afterwards"
	case uncommitted:
		return "the transaction ends without a commit"
	case errorIgnored:
		return "the change is still committed"
	}
	return table + " is written here"
}

// changedTable returns the table of the change of s, or "" if it is unknown or one of several.
func (s candidate) changedTable() string {
	if e := s.Other().Effect; e != nil && e.ByName && e.Statement == nil { // its table is only the name of a type or field
		return ""
	}
	if e := s.Other().Effect; e != nil && e.Kind != catalog.Commit && e.Shown(e.Table) != "" {
		return e.Shown(e.Table)
	}
	if s.Category != afterCommit {
		return ""
	}
	table := ""
	for _, write := range s.earlierWrites() {
		if write.Effect.Shown(write.Effect.Table) == "" || table != "" && write.Effect.Shown(write.Effect.Table) != table {
			return ""
		}
		table = write.Effect.Shown(write.Effect.Table)
	}
	return table
}

func byName(s *paths.Candidate) bool {
	return s.First.Effect != nil && s.First.Effect.ByName || s.Second.Effect != nil && s.Second.Effect.ByName
}

// storeLibrary returns the catalog library that makes the change of s and its import path, if they are known.
func (c *checker) storeLibrary(s *paths.Candidate) (library, path string) {
	write := s.Other().Leaf()
	if entry := cmp.Or(write.Entry, c.prog.Calls.Resolve(write).Entry); entry != nil {
		return entry.Library, entry.Symbol.Package
	}
	return "", ""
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

// leavesPending reports whether a write before the publish sets a state such as "pending".
func (s candidate) leavesPending() bool {
	isPending := func(a valueflow.Assignment) bool {
		return heuristic.StateColumn.Matches(heuristic.Unqualified(a.Name)) && heuristic.WaitingState.Find(a.Consts...).OK()
	}
	for _, write := range s.earlierWrites() {
		if slices.ContainsFunc(store.AssignedColumns(write.Effect, &paths.Chain{Path: write.Path, Tracer: s.tracer}), isPending) {
			return true
		}
	}
	return false
}

package recovery

import (
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/guard"
)

// A Mailbox is an outbox or inbox table with the code that maintains it.
type Mailbox struct {
	// Table is an inbox unless Table.IsOutbox is set.
	Table   Table
	Inserts []Statement
	Relays  []*Relay
}

// Mailboxes returns the outbox and inbox tables that the program writes with its own
// statements. The tables of job libraries are not included.
func (ix *Index) Mailboxes() []Mailbox { return ix.mailboxes() }

func (ix *Index) findMailboxes() []Mailbox {
	var out []Mailbox
	isComplete := ix.completeOutboxes()
	isSame := func(t, u Table) bool { // unlike Is, it separates two outboxes that are each complete
		return t.Is(u) && (!isComplete[t.Key()] || !isComplete[u.Key()] || t.Key() == u.Key())
	}
	add := func(t Table) *Mailbox {
		i := slices.IndexFunc(out, func(m Mailbox) bool { return isSame(m.Table, t) })
		if i < 0 {
			inserts := ix.StatementsOn(t, func(s Statement) bool { return isOwnInsert(s) && isSame(t, s.Table) })
			i, out = len(out), append(out, Mailbox{Table: t, Inserts: inserts})
		}
		return &out[i]
	}
	for _, r := range ix.Relays() {
		if t := r.Table; t.IsOutbox || r.DrainsTable && heuristic.EventLogTable.Matches(t.Name) && ix.isPrivateTo(r) {
			t.IsOutbox = true
			m := add(t)
			m.Relays = append(m.Relays, r)
		}
	}
	for _, s := range ix.Statements() {
		if isOwnInsert(s) && !classify.IsRelayLocks(s.Table.Name) && (s.Table.IsOutbox || ix.recordsMessage(s)) {
			add(s.Table)
		}
	}
	return out
}

// completeOutboxes returns the keys under which a table is both filled and relayed.
func (ix *Index) completeOutboxes() map[string]bool {
	isFilled, isComplete := map[string]bool{}, map[string]bool{}
	for _, s := range ix.Statements() {
		if s.Inserts() {
			isFilled[s.Table.Key()] = true
		}
	}
	for _, r := range ix.Relays() {
		name := r.Table.Key()
		isComplete[name] = isFilled[name]
	}
	return isComplete
}

// isPrivateTo reports whether only r reads its table.
func (ix *Index) isPrivateTo(r *Relay) bool {
	return len(ix.StatementsOn(r.Table, func(s Statement) bool {
		return s.ReturnsRows() && !slices.ContainsFunc(r.Reads, s.Is)
	})) == 0
}

// isOwnInsert reports whether s is a visible insert of the module into a known table.
func isOwnInsert(s Statement) bool {
	switch entry := s.Library.Entry; {
	case s.Effect.ByName, s.Effect.Annotated && s.Effect.Statement == nil, s.Effect.Incomplete: // no statement was seen
		return false
	case entry != nil && entry.Kind == catalog.OutboxWrite: // the library maintains its table
		return false
	}
	return s.Inserts() && s.Table.Name != ""
}

// recordsMessage reports whether the insert s records that a message was handled.
func (ix *Index) recordsMessage(s Statement) bool {
	columns, _ := s.Effect.Columns()
	byID, claims := slices.ContainsFunc(columns, heuristic.MessageIDColumn.Matches), guard.IsClaimingInsert(s.Effect)
	if heuristic.InboxTable.Matches(s.Table.Name) {
		return byID || ix.prog.Handlers.Reaches(s.Leaf().Func.Symbol) || slices.ContainsFunc(ix.Callers(s.Leaf().Func), wrapsHandler)
	}
	// Without the name, a handler must test whether it has inserted the message's ID.
	storesOnlyID := byID && guard.InsertsOnlyKeys(s.Effect)
	isTested := claims && !s.Library.ResultsIgnored
	return storesOnlyID && isTested && ix.prog.Handlers.Reaches(s.Leaf().Func.Symbol)
}

// wrapsHandler reports whether c is made by middleware.
func wrapsHandler(c ir.Call) bool {
	return !servesRequest([]ir.Call{c}) && slices.ContainsFunc(c.Func.CallSites(), func(next ir.Call) bool { return next != c && guard.CallsWrappedHandler(next.Node) })
}

func mentionedIn(files store.Repository, match func(store.File) bool) verdict.Reason {
	return outsideProgram(files.Find(match))
}

// outsideProgram returns a reason that names file, unless it is "".
func outsideProgram(file string) verdict.Reason {
	if file == "" {
		return verdict.Reason{}
	}
	return verdict.OutsideProgram.With(file)
}

// mayMention returns a cheap test that holds for every file that matches the pattern of t.
func mayMention(t Table) func(store.File) bool {
	words := t.Words()
	return func(f store.File) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(f.Text, w) })
	}
}

// ComparesAge reports whether the condition of s has an upper bound that is not constant.
func ComparesAge(s Statement) bool {
	columns, _ := store.Conditions(s.Effect)
	return slices.ContainsFunc(columns, IsUpperBound)
}

// IsUpperBound reports whether c requires a column to be below a value that may be a time.
func IsUpperBound(c sqltext.Column) bool {
	mayBeTime := c.From != sqltext.FromLiteral && c.From != sqltext.FromColumnRef
	isCounter := func() bool { // as opposed to next_attempt_at
		return heuristic.AttemptCounter.Matches(c.Name) && c.From != sqltext.FromNow && !heuristic.StateTimeColumn.Matches(c.Name)
	}
	return (c.Op == "<" || c.Op == "<=") && mayBeTime && !isCounter()
}

// Retention returns the age at which the delete s removes rows, or 0 if it is not constant.
func (ix *Index) Retention(s Statement) time.Duration {
	if !ComparesAge(s) {
		return 0
	}
	at := s.Leaf()
	for _, arg := range at.Node.Args {
		if arg != nil && (arg.Kind == ir.ValueConst || arg.Kind == ir.ValueSQL) && sqltext.Age(arg.Name) > 0 {
			return sqltext.Age(arg.Name)
		}
	}
	// Otherwise the function or its caller computes the bound from a Duration.
	var ages []string
	for _, use := range append([]ir.Call{at}, ix.Graph().Callers[at.Func]...) {
		for _, c := range use.Func.CallSites() {
			n := c.Node
			if !catalog.DurationFuncs.Has(n.Static) || len(n.ArgLineage) == 0 || !use.Node.UsesResultOf(n) {
				continue
			}
			age := n.ArgLineage[len(n.ArgLineage)-1]
			if ix.tracer.Of(c.Func, age) != ir.FromConst {
				return 0
			}
			ages = append(ages, ix.tracer.ConstsAt([]ir.Call{c}, age)...)
		}
	}
	if len(ages) != 1 {
		return 0
	}
	age, _ := time.ParseDuration(ages[0] + "ns") // 0 if it is not a number
	return age.Abs()
}

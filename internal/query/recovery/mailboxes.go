package recovery

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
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
func (p *Index) Mailboxes() []Mailbox {
	var out []Mailbox
	add := func(t Table) *Mailbox {
		i := slices.IndexFunc(out, func(m Mailbox) bool { return m.Table.Is(t) })
		if i < 0 {
			i, out = len(out), append(out, Mailbox{Table: t, Inserts: p.StatementsOn(t, isOwnInsert)})
		}
		return &out[i]
	}
	for _, r := range p.Relays() {
		if t := r.Table; t.IsOutbox || heuristic.EventLogTable.Matches(t.Name) && p.isPrivateTo(r) {
			t.IsOutbox = true
			m := add(t)
			m.Relays = append(m.Relays, r)
		}
	}
	for _, s := range p.Statements() {
		if isOwnInsert(s) && (s.Table.IsOutbox || p.recordsMessage(s)) {
			add(s.Table)
		}
	}
	return out
}

// isPrivateTo reports whether only r reads its table.
func (p *Index) isPrivateTo(r *Relay) bool {
	return len(p.StatementsOn(r.Table, func(s Statement) bool {
		return s.returnsRows() && !slices.ContainsFunc(r.Reads, func(own Statement) bool { return own.Is(s) })
	})) == 0
}

func isOwnInsert(s Statement) bool {
	entry := s.Library.Entry
	return s.Inserts() && s.Table.Name != "" && !s.Effect.ByName && !s.Effect.Annotated && (entry == nil || entry.Kind != catalog.OutboxWrite)
}

// recordsMessage reports whether the insert s records that a message was handled.
func (p *Index) recordsMessage(s Statement) bool {
	columns, _ := s.Effect.Columns()
	byID, claims := slices.ContainsFunc(columns, heuristic.MessageIDColumn.Matches), guard.IsClaimingInsert(s.Effect)
	if heuristic.InboxTable.Matches(s.Table.Name) {
		return byID || p.prog.Handlers.Reaches(s.Leaf().Func.Symbol) || slices.ContainsFunc(p.Callers(s.Leaf().Func), wrapsHandler)
	}
	return byID && claims && guard.InsertsOnlyKeys(s.Effect) && !s.Library.ResultsIgnored && p.prog.Handlers.Reaches(s.Leaf().Func.Symbol)
}

// wrapsHandler reports whether c is made by middleware.
func wrapsHandler(c ir.Call) bool {
	return !servesRequest([]ir.Call{c}) && slices.ContainsFunc(callsOf(c.Func), func(next ir.Call) bool { return next != c && guard.CallsWrappedHandler(next.Node) })
}

// Pruning explains why the table of m does not grow without bound, or why that is
// unknown. It returns no reason if nothing in the repository deletes its rows.
func (p *Index) Pruning(m Mailbox) verdict.Reason {
	var unused verdict.Reason
	for _, s := range p.StatementsOn(m.Table, Statement.Deletes) {
		at := s.Leaf()
		if !p.prog.Handlers.IsDeadCode(at.Func) && (m.Table.IsOutbox || !ComparesKey(s) || ComparesAge(s)) {
			return verdict.Pruned.With(m.Table.Name).At(at.Node.Pos.Start())
		}
		unused = verdict.PruneUncertain.With(at.Func.Name).At(at.Node.Pos.Start())
	}
	switch declared := p.prog.IR.Catalog.Table(m.Table.Name); {
	case declared.Role == catalog.RoleLog || declared.Role == catalog.RoleState:
		return verdict.DeclaredKept.With(declared.Reason)
	case unused.IsValid():
		return unused
	case !p.prog.IR.Whole:
		return verdict.NeedsModule.Reason()
	}
	pruners := p.pruners()
	if pruners.unnamed != "" {
		return verdict.PruneUncertain.With(pruners.unnamed)
	}
	if len(p.StatementsOn(m.Table, Statement.usesDocuments)) > 0 {
		return verdict.PruneUncertain.With("the store can expire documents")
	}
	return outsideProgram(cmp.Or(pruners.mentions.find(m.Table), p.prog.Store.Repository().Unread()))
}

// usesDocuments reports whether s accesses a document store.
func (s Statement) usesDocuments() bool {
	e := s.Effect.Entity
	return e != nil && (e.Document || e.Put)
}

// possiblePruners holds the code that may delete rows of any table.
type possiblePruners struct {
	// unnamed is a function whose name suggests pruning and whose table is unknown, or "".
	unnamed string
	// mentions holds what the files of the repository delete or let expire.
	mentions *mentionIndex
}

func (p *Index) findPruners() possiblePruners {
	out := possiblePruners{mentions: newMentionIndex(p.prog.Store.Repository().Files(), heuristic.PruningTargets)}
	for _, s := range p.Statements() {
		if name := s.Path[0].Func.Name; len(s.Table.stems) == 0 && s.Changes() && heuristic.PruneFunc.Matches(name) {
			out.unnamed = name
			break
		}
	}
	return out
}

// Draining explains how the rows of the outbox m are delivered, or why that is unknown.
// It returns no reason if nothing in the repository reads them.
func (p *Index) Draining(m Mailbox) verdict.Reason {
	for _, r := range m.Relays {
		if !p.prog.Handlers.IsDeadCode(r.Func) {
			return verdict.Relayed.With(r.Func.Name).At(r.Func.Pos.Start())
		}
	}
	switch declared := p.prog.IR.Catalog.Table(m.Table.Name); {
	case declared.Role == catalog.RoleCDC:
		return verdict.DeclaredCDC.With(declared.Reason)
	case declared.Role != "":
		return verdict.DeclaredKept.With(declared.Reason)
	case !p.prog.IR.Whole:
		return verdict.NeedsModule.Reason()
	}
	for _, s := range p.StatementsOn(m.Table, func(s Statement) bool { return !s.Inserts() }) {
		if f := s.Leaf().Func; len(m.Relays) == 0 {
			return verdict.RelayUnresolved.With(f.Name + " uses the table").At(f.Pos.Start())
		}
	}
	if !slices.ContainsFunc(m.Inserts, func(s Statement) bool {
		return p.IsLinked(s.Leaf().Func) && !s.usesDocuments() // document stores have change streams
	}) {
		return verdict.RelayUnresolved.With("another program may read the table")
	}
	name, mayOccur := regexp.MustCompile(m.Table.pattern()), m.Table.mayOccur()
	return mentionedIn(p.prog.Store.Repository(), func(f store.File) bool {
		switch {
		case heuristic.CaptureText.Matches(f.Text):
			return true
		case !mayOccur(f):
			return false
		case f.Analyzed || strings.HasSuffix(f.Path, ".sql"):
			return len(m.Relays) == 0 && slices.ContainsFunc(heuristic.ReadTargets(f.Text), name.MatchString)
		}
		return name.MatchString(f.Text)
	})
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

// words returns the words of the table's name in the singular. For an entity or a store,
// only the first is likely to occur in the name of its table.
func (t Table) words() []string {
	words := heuristic.Words(strings.TrimSuffix(t.Name, "s"))
	if !t.exact {
		return words[:min(len(words), 1)]
	}
	return words
}

// pattern returns a regular expression for the name of t in lower-case SQL or Go.
func (t Table) pattern() string { return strings.Join(t.words(), `[_\d]*`) }

// mayOccur returns a cheap test that holds for every file that matches the pattern of t.
func (t Table) mayOccur() func(store.File) bool {
	words := t.words()
	return func(f store.File) bool {
		return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(f.Text, w) })
	}
}

// ComparesKey reports whether the condition of s requires an identifier to equal a parameter.
func ComparesKey(s Statement) bool {
	columns, _ := store.Conditions(s.Effect)
	return slices.ContainsFunc(columns, func(c sqltext.Column) bool {
		return (c.Op == "=" || c.Op == "in") && c.From == sqltext.FromParam && heuristic.IdentifierColumn.Matches(c.Name)
	})
}

// ComparesAge reports whether the condition of s has an upper bound that is not constant.
func ComparesAge(s Statement) bool {
	columns, _ := store.Conditions(s.Effect)
	return slices.ContainsFunc(columns, IsUpperBound)
}

// IsUpperBound reports whether c requires a column to be below a value that may be a time.
func IsUpperBound(c sqltext.Column) bool {
	return (c.Op == "<" || c.Op == "<=") && c.From != sqltext.FromLiteral && c.From != sqltext.FromColumnRef && !heuristic.AttemptCounter.Matches(c.Name)
}

// Retention returns the age at which the delete s removes rows, or 0 if it is not constant.
func (p *Index) Retention(tracer *valueflow.Tracer, s Statement) time.Duration {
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
	for _, use := range append([]ir.Call{at}, p.graph().Callers[at.Func]...) {
		for _, c := range callsOf(use.Func) {
			n := c.Node
			if !catalog.AppliesDuration(n.Static) || len(n.ArgLineage) == 0 || !use.Node.UsesResultOf(n) {
				continue
			}
			age := n.ArgLineage[len(n.ArgLineage)-1]
			if tracer.Of(c.Func, age) != ir.FromConst {
				return 0
			}
			ages = append(ages, tracer.ConstsAt([]ir.Call{c}, age)...)
		}
	}
	if len(ages) != 1 {
		return 0
	}
	age, _ := time.ParseDuration(ages[0] + "ns") // 0 if it is not a number
	return age.Abs()
}

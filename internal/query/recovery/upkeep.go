package recovery

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/program/worker"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file answers whether the rows of an outbox or inbox are delivered and removed. Only
// what the program does or the settings say is sound. The other cases show that something
// outside the analyzed code may do it, which makes the site unknown.

// A mailbox is the subject of these cases.
type mailbox struct {
	*Index
	box Mailbox
}

// Pruning explains why the table of m does not grow without bound, or why that is
// unknown. It returns no reason if nothing in the repository deletes its rows.
func (ix *Index) Pruning(m Mailbox) verdict.Reason {
	return verdict.FirstCase(mailbox{ix, m},
		deletedByProgram, declaredKept, doubtfulDelete, partialProgram, expiringDocuments, prunedInOtherFile)
}

// Draining explains how the rows of the outbox m are delivered, or why that is unknown.
// It returns no reason if nothing in the repository reads them.
func (ix *Index) Draining(m Mailbox) verdict.Reason {
	return verdict.FirstCase(mailbox{ix, m},
		relaysOnce, sendsNothing, liveRelay, declaredRole, partialProgram, sharedRelay, unrecognizedUse, otherProgram, readInOtherFile)
}

// deletedByProgram applies if reachable code deletes old rows:
//
//	DELETE FROM inbox WHERE seen_at < $1
//
// Deleting one row by its key prunes an outbox, but in an inbox it only releases a claim.
func deletedByProgram(m mailbox) verdict.Reason {
	t := m.box.Table
	for _, s := range m.StatementsOn(t, Statement.Deletes) {
		releasesClaim := !t.IsOutbox && s.ComparesKey() && !ComparesAge(s)
		if at := s.Leaf(); !releasesClaim && !m.prog.Handlers.IsDeadCode(at.Func) {
			return verdict.Pruned.With(t.Name).At(at.Node.Pos.Start())
		}
	}
	return verdict.Reason{}
}

// declaredKept applies if the settings give the table the role log or state.
func declaredKept(m mailbox) verdict.Reason {
	if declared := m.prog.IR.Catalog.Table(m.box.Table.Name); declared.Role == catalog.RoleLog || declared.Role == catalog.RoleState {
		return verdict.DeclaredKept.With(declared.Reason)
	}
	return verdict.Reason{}
}

// doubtfulDelete applies to any other delete: one that is unreachable or releases a claim.
func doubtfulDelete(m mailbox) verdict.Reason {
	deletes := m.StatementsOn(m.box.Table, Statement.Deletes)
	if len(deletes) == 0 {
		return verdict.Reason{}
	}
	at := deletes[len(deletes)-1].Leaf()
	return verdict.PruneUncertain.With(at.Func.Name).At(at.Node.Pos.Start())
}

// partialProgram applies if only a part of the module was analyzed, as under nogo.
func partialProgram(m mailbox) verdict.Reason {
	if !m.prog.IR.Whole {
		return verdict.NeedsModule.Reason()
	}
	return verdict.Reason{}
}

// expiringDocuments applies to a document store, whose TTL index the code need not show.
func expiringDocuments(m mailbox) verdict.Reason {
	if len(m.StatementsOn(m.box.Table, Statement.UsesDocuments)) > 0 {
		return verdict.PruneUncertain.With("the store can expire documents")
	}
	return verdict.Reason{}
}

// prunedInOtherFile applies if a file, such as a cron job or a migration, deletes from or
// partitions the table, or could not be read.
func prunedInOtherFile(m mailbox) verdict.Reason {
	return outsideProgram(cmp.Or(m.pruners().find(m.box.Table), m.prog.Store.Repository().Unread()))
}

// StartedRelays returns the relays of m that may run. If a program fills the outbox, a relay
// in a package that no program imports does not count.
func (ix *Index) StartedRelays(m Mailbox) []*Relay {
	isFilled := slices.ContainsFunc(m.Inserts, func(s Statement) bool { return ix.IsLinked(s.Leaf().Func) })
	return slices.DeleteFunc(slices.Clone(m.Relays), func(r *Relay) bool {
		return !ix.IsStarted(r.Func) || isFilled && !ix.IsLinked(r.Func)
	})
}

// relaysOnce applies if a row has to wait for a request, or the next start of the program.
func relaysOnce(m mailbox) verdict.Reason {
	repeats := func(r *Relay) bool {
		return m.recurs(r.Reads[0].Path[0], m.box.Inserts[0].Leaf().Func) && !m.stopsAtFailure(r)
	}
	started := m.StartedRelays(m.box)
	if len(m.box.Inserts) == 0 || slices.ContainsFunc(started, repeats) || !liveRelay(m).IsSafe() {
		return verdict.Reason{}
	}
	return verdict.RelayUnresolved.With("nothing was found that runs the relay again and again").At(started[0].Func.Pos.Start())
}

// sendsNothing applies if the relays that run take the rows, but none is seen to pass them on, as with a stub that only logs.
func sendsNothing(m mailbox) verdict.Reason {
	passesOn := func(r *Relay) bool {
		isRead := func(q Query) bool { return !q.Effect.ByName }
		isHandled := func(q Query) bool { return m.Reaches(ir.Writes)(q.Library) } // by a handler of the same program
		return slices.ContainsFunc(r.Sends(), isRead) || m.Reaches(ir.Writes|sendKinds)(r.Work.Node) || slices.ContainsFunc(r.Handoff, isHandled)
	}
	started := m.StartedRelays(m.box)
	if slices.ContainsFunc(started, passesOn) || !liveRelay(m).IsSafe() || declaredRole(m).IsValid() {
		return verdict.Reason{}
	}
	return verdict.RelayUnresolved.With("no publish was found").At(started[0].Func.Pos.Start())
}

// sharedRelay applies if the relay is in a shared module, and another service of the repository imports
// its package. That service may be the one that starts it.
func sharedRelay(m mailbox) verdict.Reason {
	for _, r := range m.box.Relays {
		if !m.prog.IR.Shared[r.Func.Package] {
			continue
		}
		quoted := strconv.Quote(strings.ToLower(r.Func.Package))
		imports := func(f store.File) bool { return f.IsGo() && !f.Analyzed && strings.Contains(f.Text, quoted) }
		if why := mentionedIn(m.prog.Store.Repository(), imports); why.IsValid() {
			return why
		}
	}
	return verdict.Reason{}
}

// liveRelay applies if a relay is started, and may select the rows.
func liveRelay(m mailbox) verdict.Reason {
	started, publishes := m.StartedRelays(m.box), func(r *Relay) bool { return r.HasPublish }
	if len(started) > 0 && slices.ContainsFunc(m.box.Relays, publishes) && !slices.ContainsFunc(started, publishes) {
		return verdict.RelayUnresolved.With("another worker reads the table, but the relay that publishes is not started")
	}
	var doubt verdict.Reason
	for _, r := range started {
		switch column := m.nullColumn(r); {
		case !m.maySelect(r):
		case column != "":
			doubt = verdict.RelayUnresolved.With("the relay skips a row whose " + column + " is NULL").At(r.Func.Pos.Start()).Observed()
		default:
			return verdict.Relayed.With(r.Func.Name).At(r.Func.Pos.Start())
		}
	}
	return doubt
}

// nullColumn returns a column in which the query of r needs a value, and that an insert may leave NULL.
func (m mailbox) nullColumn(r *Relay) string {
	read := r.Reads[0]
	conditions, _ := store.Conditions(read.Effect)
	if slices.ContainsFunc(m.StepsOf(r).Claims(), func(c Statement) bool { return Precedes(c.Query, read.Query) }) {
		return "" // the query asks for what the claim has set
	}
	for _, c := range required(conditions) {
		allowsNull := func(other sqltext.Column) bool { return other.Name == c.Name && admitsNull(other) }
		mayOmit := func(insert Statement) bool { return m.mayLeaveNull(insert.Effect, c) }
		if !slices.ContainsFunc(conditions, allowsNull) && slices.ContainsFunc(m.box.Inserts, mayOmit) {
			return c.Name
		}
	}
	return ""
}

// maySelect reports whether r may select some of the inserted rows.
// One kind of row is enough: a kind that no relay selects passes if its insert also stores one that r does.
func (m mailbox) maySelect(r *Relay) bool {
	steps := m.StepsOf(r)
	claimsFirst := slices.ContainsFunc(steps.Claims(), func(claim Statement) bool { return Precedes(claim.Query, r.Reads[0].Query) })
	return claimsFirst || len(m.box.Inserts) == 0 || slices.ContainsFunc(m.box.Inserts, func(s Statement) bool { return !steps.skips(s) })
}

// declaredRole applies if the settings give the table a role, such as cdc.
func declaredRole(m mailbox) verdict.Reason {
	switch declared := m.prog.IR.Catalog.Table(m.box.Table.Name); declared.Role {
	case "":
		return verdict.Reason{}
	case catalog.RoleCDC:
		return verdict.DeclaredCDC.With(declared.Reason)
	default:
		return verdict.DeclaredKept.With(declared.Reason)
	}
}

// unrecognizedUse applies if code that was not recognized as a relay may be one, or may pass rows
// to one. Without any relay, that is all code that does more than insert.
func unrecognizedUse(m mailbox) verdict.Reason {
	uses := m.StatementsOn(m.box.Table, func(s Statement) bool {
		if len(m.box.Relays) == 0 {
			return !s.Inserts()
		}
		return s.Changes() && !isUpkeep(s) && m.runsOutsideRelays(s)
	})
	if len(uses) == 0 {
		return verdict.Reason{}
	}
	f := uses[0].Leaf().Func
	return verdict.RelayUnresolved.With(f.Name + " uses the table").At(f.Pos.Start())
}

// runsOutsideRelays reports whether a main function reaches s other than through a relay, a request or a producer.
func (m mailbox) runsOutsideRelays(s Statement) bool {
	return cfg.Reaches(isMain, func(f *ir.Func) (callers []*ir.Func) {
		isRelay := slices.ContainsFunc(m.Relays(), func(r *Relay) bool { return r.Func == f })
		if isRelay || m.prog.Handlers.ServesRequest(f) || m.marksOwnRow(f) || m.onlyDiscards(f) {
			return nil
		}
		for _, c := range m.Graph().Callers[f] {
			callers = append(callers, c.Func)
		}
		return callers
	}, s.Leaf().Func)
}

// onlyDiscards reports whether f takes rows from the table, but only logs and deletes them.
func (m mailbox) onlyDiscards(f *ir.Func) bool {
	drains := func(w *Relay) bool {
		return w.HasMark && w.Table.Is(m.box.Table) && slices.ContainsFunc(w.Marks(), Statement.Deletes)
	}
	if len(f.Results) > ir.Btoi(f.ErrResult >= 0) || f.Parent != "" || !slices.ContainsFunc(m.WorkersIn(f), drains) {
		return false
	}
	mayPassOn := func(n *ir.Node) bool {
		switch {
		case sendsOnChannel(n), n.Kind == ir.NodeBuffer, n.Kind == ir.NodeMap:
			return true
		case !n.IsCall(), n.IsBuiltin(), catalog.LogFuncs.Has(n.Static), len(m.calleesOf(n)) > 0:
			return false
		case n.Entry != nil:
			return m.Reaches(sendKinds)(n) || n.HasEffect(func(e *ir.Effect) bool { return e.Kind == catalog.Write && !m.box.Table.IsOf(e) })
		}
		return !catalog.RowPlumbing.Has(cmp.Or(n.Static, n.Iface+"."+n.Method))
	}
	callees := func(g *ir.Func) (list []*ir.Func) {
		for n := range g.Calls() {
			list = append(list, m.calleesOf(n)...)
		}
		return list
	}
	return !cfg.Reaches(func(g *ir.Func) bool { return g.Any(mayPassOn) }, callees, f)
}

// calleesOf returns the functions of the program that n may call.
func (ix *Index) calleesOf(n *ir.Node) []*ir.Func {
	return ix.prog.IR.Lookup(ix.prog.Calls.Resolve(n).Symbols...)
}

// marksOwnRow reports whether f stores a row and passes the result of that call on to a publish. Such a
// first attempt does not find the rows that it has failed to send.
func (m mailbox) marksOwnRow(f *ir.Func) bool {
	return f.Any(func(n *ir.Node) bool {
		return m.Reaches(ir.Publishes)(n) && m.StoredRowOf(ir.Call{Func: f, Node: n}) != nil
	})
}

// StoredRowOf returns the call that only stores an outbox row, and whose result c takes, or nil.
func (ix *Index) StoredRowOf(c ir.Call) *ir.Node {
	for n := range c.Func.Calls() {
		if n.DataResult && ix.Reaches(ir.WritesOutbox)(n) && !ix.Reaches(ir.Writes)(n) && takesResult(c.Node, n) {
			return n
		}
	}
	return nil
}

// otherProgram applies if only a library fills the table, or if it is in a document store,
// which has change streams.
func otherProgram(m mailbox) verdict.Reason {
	mayBeStreamed := func(s Statement) bool { return s.UsesDocuments() && len(m.box.Relays) == 0 }
	if slices.ContainsFunc(m.box.Inserts, func(s Statement) bool { return m.IsLinked(s.Leaf().Func) && !mayBeStreamed(s) }) {
		return verdict.Reason{}
	}
	return verdict.RelayUnresolved.With("another program may read the table")
}

// readInOtherFile applies if a file sets up change data capture or may read the table.
// If the module has a relay, only Go code that imports that relay or queries the table counts.
func readInOtherFile(m mailbox) verdict.Reason {
	if len(m.box.Relays) == 0 {
		return m.mentionAsSource(true)
	}
	return m.relayedInOtherFile(m.box.Relays[0].Func.Package)
}

// generatedRemarks removes the mentions of Debezium in the comments that the scaffold command has written, in any release.
var generatedRemarks = strings.NewReplacer("debezium's outbox event router reads", "", "named as debezium names", "")

// relayedInOtherFile returns a reason if a file sets up change data capture, or if Go code that was
// not analyzed imports the package of the relay or queries the table.
func (m mailbox) relayedInOtherFile(relayPackage string) verdict.Reason {
	name, pkg := regexp.MustCompile(m.box.Table.Pattern()), strconv.Quote(strings.ToLower(relayPackage))
	return mentionedIn(m.prog.Store.Repository(), func(f store.File) bool {
		switch {
		case heuristic.CaptureText.Matches(f.Text) && heuristic.CaptureText.Matches(generatedRemarks.Replace(f.Text)):
			return true
		case !f.IsGo() || f.Analyzed:
			return false
		case strings.Contains(f.Text, `"testing"`): // a helper of tests, behind a build tag
			return false
		}
		return strings.Contains(f.Text, pkg) || slices.ContainsFunc(heuristic.ReadTargets(f.Text), name.MatchString)
	})
}

// mentionAsSource returns a reason if a file suggests that something reads the table. Queries
// in Go and SQL files count only if anyQuery is set.
func (m mailbox) mentionAsSource(anyQuery bool) verdict.Reason {
	name, mayOccur := regexp.MustCompile(m.box.Table.Pattern()), mayMention(m.box.Table)
	return mentionedIn(m.prog.Store.Repository(), func(f store.File) bool {
		switch {
		case heuristic.CaptureText.Matches(f.Text):
			return true
		case !mayOccur(f):
			return false
		case f.Analyzed || strings.HasSuffix(f.Path, ".sql"): // these also define and fill the table
			return anyQuery && slices.ContainsFunc(heuristic.ReadTargets(f.Text), name.MatchString)
		}
		return name.MatchString(f.Text)
	})
}

// MayBeDrained reports whether anything suggests that the rows which insert adds are passed
// on. If not, its table is no outbox, whatever its name. Merely reading the rows is not enough.
func (ix *Index) MayBeDrained(insert paths.Witness) bool {
	t := worker.TableOf(Query{Path: []ir.Call{insert.Path[len(insert.Path)-1]}, Effect: insert.Effect})
	switch {
	case slices.ContainsFunc(ix.WorkersOn(t), func(r *Relay) bool { return r.HasSend }):
		return true
	case len(ix.StatementsOn(t, Statement.Changes)) > 0: // the mark of a relay whose read was not understood
		return true
	case storesEnvelope(insert.Effect): // a log reader or a sidecar needs no code in the repository
		return true
	}
	m := mailbox{ix, Mailbox{Table: t, Inserts: ix.StatementsOn(t, isOwnInsert)}}
	return cmp.Or(declaredRole(m), partialProgram(m), otherProgram(m), m.mentionAsSource(false)).IsValid()
}

// storesEnvelope reports whether an insert has the columns of a message: a payload, and one to route it by.
func storesEnvelope(insert *ir.Effect) bool {
	columns := columnsOf(insert)
	return heuristic.DocumentColumn.Find(columns...).OK() && heuristic.RoutingColumn.Find(columns...).OK()
}

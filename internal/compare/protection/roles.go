package protection

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
	"github.com/deliverylint/deliverylint/internal/program/store"
	"github.com/deliverylint/deliverylint/internal/query/paths"
	"github.com/deliverylint/deliverylint/internal/query/recovery"
)

// This file turns the effects of a call into steps.

// add records a step at the end of path.
func (b *builder) add(path []ir.Call, role Role, verb string) *occurrence {
	if b.added == len(b.occurrences) {
		b.occurrences = append(b.occurrences, new(occurrence))
	}
	o := b.occurrences[b.added]
	b.added++
	*o = occurrence{Step: Step{Role: role, Verb: verb}, path: slices.Clone(path)}
	if role == ack {
		o.unit = b.unitOf(path)
	}
	if role >= ack {
		b.ends = append(b.ends, o)
	} else {
		b.steps = append(b.steps, o)
	}
	return o
}

func (b *builder) addEffect(path []ir.Call, e *ir.Effect) {
	switch e.Kind {
	case catalog.Begin:
		b.flow.Isolated = b.flow.Isolated || e.Lock
	case catalog.RunInTx, catalog.Commit:
		b.flow.Isolated = b.flow.Isolated || e.Lock
		b.add(path, commit, "commit")
	case catalog.Ack:
		b.add(path, ack, "acknowledgement")
	case catalog.Nack, catalog.Requeue:
		o := b.add(path, reject, "rejection")
		o.Requeues = e.Kind == catalog.Requeue || o.asksAgain()
	case catalog.SideEffect:
		b.add(path, work, "external call")
	case catalog.Publish:
		b.add(path, publish, verbPublish)
	case catalog.Write, catalog.OutboxWrite, catalog.Read:
		chain := paths.Chain{Path: path, Tracer: b.values}
		statements, _, data := chain.Statements(e)
		if len(statements) == 0 || statements[0].IsUnreadQuery() {
			b.flow.Unread++
		}
		for i := range statements {
			if s := &statements[i]; paths.IsWrite(s) || s.Kind == catalog.Read {
				o := b.add(path, change, verbOf(s))
				o.effect, o.data = s, slices.Clip(o.path[:len(data.Path)])
			}
		}
	}
}

// identify sets the fields that distinguish o from other steps. It runs only for flows within the size limit.
func (b *builder) identify(o *occurrence) {
	for _, c := range o.path {
		o.Handled = o.Handled || b.IsHandler(c.Func)
		for _, arg := range c.Node.Args {
			if arg != nil && arg.Kind == ir.ValueConst {
				o.Consts = append(o.Consts, arg.Name)
			}
		}
	}
	o.Consts, o.Dead = sorted(o.Consts), b.Handlers.IsDeadCode(o.path[0].Func)
	switch {
	case o.effect != nil:
		b.identifyStatement(o)
	case o.Role == publish:
		if topics := b.values.TextsAt(o.path, last(o.path).Node.Topics()); len(topics) == 1 {
			o.Target, _ = topics[0].Const()
		}
	}
}

func (b *builder) identifyStatement(o *occurrence) {
	e := o.effect
	o.Table, o.Target, o.Auxiliary = e.Table, e.Table, e.IsAuxiliary()
	if e.Table == "" && e.Broker != "" { // a library's job queue
		o.Target = e.Broker
	} else if names := e.TableNames(); len(names) > 0 {
		o.Target = names[0]
		o.Guessed = e.Statement == nil && slices.ContainsFunc(e.Guesses, func(name string) bool { return strings.EqualFold(name, o.Target) })
	}
	o.Label = b.labelOf(e, o.Target)
	if s := store.StatementOf(e); s != nil {
		for _, c := range s.Set {
			o.Sets = append(o.Sets, c.Name+"="+c.Literal)
		}
	} else {
		o.Sets, _ = e.Columns()
	}
	o.Sets = sorted(slices.Concat(o.Sets, e.Data.Assigned))
	switch inserts := o.Verb == verbInsert; {
	case e.Kind == catalog.Read:
		o.Role = read
	case e.Op == classify.OutboxMark:
		o.Role = mark
	case b.Recovery.Forwarders().AsOutboxWrite(e).Kind == catalog.OutboxWrite && e.Op != catalog.Update && e.Op != catalog.Delete:
		o.Role, o.IsSent = outbox, b.isSent(o)
	case inserts && b.isInbox(o.Target):
		o.Role = inbox
	case !inserts && (classify.TargetsOutbox(e) || b.isRelayed(o.path)):
		o.Role = mark
	}
	if o.Role == mark {
		o.unit, o.Marks = b.unitOf(o.path), b.completionOf(o.path)
	}
}

// isSent computes [Step.IsSent].
func (x *extractor) isSent(o *occurrence) bool {
	e, entry := o.effect, last(o.path).Node.Entry
	switch {
	case entry != nil && entry.Kind == catalog.OutboxWrite: // a library sends it
		return true
	case e.Outbox, e.Annotated: // the user says so
		return true
	case e.Kind != catalog.OutboxWrite: // only the code that forwards its rows makes it an outbox
		return true
	}
	isOwn := func(s recovery.Statement) bool { return includes(o.path, s.Path) }
	return slices.ContainsFunc(x.Recovery.Mailboxes(), func(m recovery.Mailbox) bool {
		return len(m.Relays) > 0 && slices.ContainsFunc(m.Inserts, isOwn)
	})
}

// unitOf returns the level of the outermost handler or relay on path, or else that of its first goroutine, or 0.
func (x *extractor) unitOf(path []ir.Call) int {
	for level, c := range path {
		if x.IsHandler(c.Func) || len(x.relays[c.Func]) > 0 {
			return level
		}
	}
	return 1 + slices.IndexFunc(path, func(c ir.Call) bool { return c.Node.StartsGoroutine() })
}

// entryOf returns the catalog's entry for the callee of n, also behind an interface of the program, or nil.
func (x *extractor) entryOf(n *ir.Node) *catalog.Entry {
	if n.Entry != nil {
		return n.Entry
	}
	return x.Calls.ResolveEntry(n)
}

// verbOf names the operation of e. A conflict clause or condition does not change it.
func verbOf(e *ir.Effect) string {
	switch {
	case e.Kind == catalog.Read:
		return "read"
	case e.Statement != nil && e.Statement.AccessesRows():
		return string(e.Statement.Verb)
	case e.Op == classify.OutboxMark:
		return "mark"
	case e.Op == catalog.Upsert, e.Op == catalog.Conditional, e.Kind == catalog.OutboxWrite:
		return verbInsert
	}
	return cmp.Or(string(e.Op), "write")
}

func (x *extractor) isInbox(table string) bool {
	return x.IR.Catalog.InboxTable(table) || heuristic.InboxTable.Matches(table)
}

// isRelayed reports whether path leads through a relay to one of its marks.
func (x *extractor) isRelayed(path []ir.Call) bool {
	marks := func(r *recovery.Relay) bool {
		return isActive(path, r.Func) && slices.ContainsFunc(r.Marks(), func(s recovery.Statement) bool { return s.Leaf() == last(path) })
	}
	return slices.ContainsFunc(x.relaysOn(path), marks)
}

// relaysOn returns the relays of the functions on path, outermost first.
func (x *extractor) relaysOn(path []ir.Call) (relays []*recovery.Relay) {
	for _, c := range path {
		relays = append(relays, x.relays[c.Func]...)
	}
	return relays
}

func (b *builder) addKeyAccess(path []ir.Call) {
	switch access := last(path).Node.KeyAccess; access.Op {
	case ir.KeySetIfAbsent:
		o := b.add(path, inbox, "claim of a key")
		o.Conflict, o.Inputs = sqltext.ConflictNothing, []Input{{"key", b.values.At(path, access.Key)}}
	case ir.KeyScript:
		b.add(path, work, "script")
	}
}

func (b *builder) addResponse(path []ir.Call) {
	if classify.IsSuccess(last(path).Node.Response) {
		b.add(path, ack, "acknowledgement")
	} else {
		b.add(path, reject, "rejection")
	}
}

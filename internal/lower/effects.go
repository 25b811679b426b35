package lower

import (
	"go/constant"
	"go/token"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// OutboxMark is the operation of a relay that marks or deletes an outbox row.
const OutboxMark catalog.Op = "outbox-mark"

// effects are what a catalogued call does.
func (b *builder) effects(n *ir.Node, c *ssa.CallCommon) []ir.Effect {
	e := n.Entry
	if e.Kind == catalog.Write && c.IsInvoke() && ssax.TypeName(c.Value.Type()) == "Pipeliner" {
		return nil // it runs with the others of the pipeline, or not at all
	}
	base := ir.Effect{
		Kind: e.Kind, Op: e.Op, Autocommit: e.Autocommit, Broker: e.Broker, Confirm: e.Confirm, Transient: e.Transient,
		Handle: n.Arg(e.Handle.Arg), Func: n.Arg(e.Func), TxParam: e.TxParam, CtxParam: e.CtxParam, Result: e.Result,
	}
	if base.Handle != nil {
		base.Class = base.Handle.Class
	}
	if again := n.Arg(e.Requeue); e.Kind == catalog.Nack {
		base.Drops = again != nil && again.Kind == ir.ValueConst && again.Name == "false" || e.OnError == ir.Skip
	}
	base.Data = b.data(e, c)
	base.Hints = b.hints(c)
	base.Cache = b.inCache() || heuristic.IsJournal(append(base.Hints, strings.TrimSuffix(strings.TrimSuffix(b.recvName(), "Store"), "Repository")))
	base.Cache = base.Cache || e.Op == catalog.Index // a copy, of which nobody is told
	base.Atomic = strings.Contains(e.Symbol.Name, "TransactWrite")
	base.Flag = n.Entry.Op == catalog.Update && constantUpdate(c)
	if text := b.preparedText(); text != nil && e.Symbol.Type == "Stmt" && (e.Kind == catalog.Read || e.Kind == catalog.Write) {
		base.Text, base.Statement = text, &sqltext.Statement{Verb: sqltext.VerbUnknown}
		return []ir.Effect{base}
	}
	if e.Kind == catalog.Read || e.Kind == catalog.Write {
		if raw := b.rawEffects(base, e, c); raw != nil {
			return raw
		}
	}
	if made := b.builtInsert(e, c); made != nil {
		return b.builtEffects(base, made, e.Symbol.Name)
	}
	switch e.Kind {
	case catalog.SQL:
		return b.sqlEffects(base, n, c)
	case catalog.Write:
		base.Entity = b.entityOf(e, c)
		base.Table = Entity(base.Hints)
		switch {
		case e.Library == modelLibrary:
			base.Table = strings.TrimSuffix(e.Symbol.Type, "Query")
		case e.Op == catalog.Index:
			base.Table = ""
		}
		if heuristic.IsOutboxName(base.Hints) {
			base.Kind = catalog.OutboxWrite
		}
		base.Cache = base.Cache || notesLife(&base)
	case catalog.Publish:
		if base.Kind = Purpose(n, e, b.out); b.expires(ssaArg(c, e.Topic)) || ssax.Answers(ssaArg(c, e.Topic), ssaArg(c, e.Key)) {
			base.Kind = catalog.Notify
		}
	case catalog.Ignore, catalog.Consumer, catalog.Recall, catalog.Remember, catalog.Forget, catalog.Script:
		return nil
	}
	return []ir.Effect{base}
}

// sqlEffects reads the text of a statement.
func (b *builder) sqlEffects(base ir.Effect, n *ir.Node, c *ssa.CallCommon) []ir.Effect {
	var statements []sqltext.Statement
	if v := textArg(c, n.Entry.SQL); v != nil {
		if made := b.builtBy(v); made != nil {
			return b.builtEffects(base, made, n.Entry.Symbol.Name)
		}
		statements = sqltext.Parse(b.text(v, textDepth)...)
		base.Text = b.givenText(v)
	}
	if len(statements) == 0 {
		statements = []sqltext.Statement{{Verb: sqltext.VerbUnknown}}
	}
	var out []ir.Effect
	for i := range statements {
		e := base
		if fromSQL(&e, &statements[i], n.Entry.Symbol.Name) {
			if e.Kind == catalog.Write && e.Table == "" && heuristic.IsOutboxName([]string{b.recvName(), PathBase(b.out.Package)}) {
				outbox(&e, b.ownName())
			}
			out = append(out, e)
		}
	}
	return out
}

// textArg is the text of a statement. A method of the module's that stands for a
// driver's may leave the context out, so that the text is another argument.
func textArg(c *ssa.CallCommon, i int) ssa.Value {
	v := ssaArg(c, i)
	if !c.IsInvoke() || i < 0 || v != nil && isString(v.Type()) {
		return v
	}
	for _, a := range c.Args {
		if isString(a.Type()) {
			return a
		}
	}
	return v
}

// fromSQL turns a statement into an effect; false for one of no interest.
func fromSQL(e *ir.Effect, s *sqltext.Statement, method string) bool {
	e.Statement, e.Table = s, s.Table
	e.Cache = e.Cache || heuristic.IsJournal([]string{s.Table})
	e.Hints = append([]string{s.Table}, e.Hints...)
	e.Lock, e.SkipLocked = s.Lock != "" && s.Lock != sqltext.LockAdvisory, s.SkipLocked
	switch s.Verb {
	case sqltext.VerbInsert, sqltext.VerbUpdate, sqltext.VerbDelete, sqltext.VerbMerge, sqltext.VerbTruncate:
		write(e, s)
	case sqltext.VerbSelect:
		e.Kind = catalog.Read
		if s.Writes {
			write(e, s)
		}
	case sqltext.VerbBegin:
		e.Kind = catalog.Begin
		e.Result = -1
	case sqltext.VerbCommit:
		e.Kind = catalog.Commit
	case sqltext.VerbRollback:
		e.Kind = catalog.Rollback
	case sqltext.VerbNotify:
		e.Kind = catalog.Notify
	case sqltext.VerbUnknown, sqltext.VerbOther:
		return ByMethod(e, method, s.Verb)
	default:
		return false
	}
	if s.NotifyCall && e.Kind == catalog.Read {
		e.Kind = catalog.Notify
	}
	if s.LogicalMessage {
		e.Kind = catalog.OutboxWrite
	}
	return true
}

func write(e *ir.Effect, s *sqltext.Statement) {
	e.Kind = catalog.Write
	switch s.Verb {
	case sqltext.VerbInsert:
		e.Op = catalog.Insert
		if s.Conflict != "" {
			e.Op = catalog.Upsert
		}
	case sqltext.VerbUpdate:
		e.Op = catalog.Update
	case sqltext.VerbDelete, sqltext.VerbTruncate:
		e.Op = catalog.Delete
	case sqltext.VerbMerge:
		e.Op = catalog.Upsert
	}
	e.Conditional = s.Conflict == sqltext.ConflictNothing || len(s.Compared) > 1 || len(s.ConflictCompared) > 0
	e.Flag = s.Verb == sqltext.VerbUpdate && len(s.Set) > 0 && len(s.Set) <= 4
	for _, c := range s.Set {
		if c.From == sqltext.FromParam || c.From == sqltext.FromUnknown {
			e.Flag = false
		}
	}
	e.Cache = e.Cache || s.Verb == sqltext.VerbUpdate && heuristic.SignsOfLife(s.Set)
	if heuristic.IsOutboxName([]string{s.Table}) {
		outbox(e, "")
	}
}

// IgnoresDuplicates: a row that is there already stays as it is (ON CONFLICT DO
// NOTHING).
func IgnoresDuplicates(e *ir.Effect) bool {
	return e.Statement != nil && e.Statement.Conflict == sqltext.ConflictNothing ||
		slices.ContainsFunc(e.Data.Clauses, func(c ir.Clause) bool {
			return c.Kind == "conflict" && strings.Contains(strings.ToLower(c.Text), "nothing")
		})
}

// outbox: an insert stores an event row, any other write is a relay's mark. Where
// the statement is not known the name of the method that runs it tells.
func outbox(e *ir.Effect, method string) {
	if e.Op == catalog.Insert || e.Op == catalog.Upsert || e.Op == "" && !heuristic.StartsWith(method, "Mark", "Update", "Set", "Delete", "Remove", "Clean", "Prune", "Claim", "Lock") {
		e.Kind = catalog.OutboxWrite
	} else {
		e.Op = OutboxMark
	}
}

func PathBase(pkg string) string { return pkg[strings.LastIndexByte(pkg, '/')+1:] }

// ownName is the name of the declared function that is being read.
func (b *builder) ownName() string {
	fn := b.fn
	for fn.Parent() != nil {
		fn = fn.Parent()
	}
	return fn.Name()
}

// recvName is the name of the type whose method, or whose method's literal, is
// being read.
func (b *builder) recvName() string {
	fn := b.fn
	for fn.Parent() != nil {
		fn = fn.Parent()
	}
	if r := fn.Signature.Recv(); r != nil {
		return ssax.TypeName(r.Type())
	}
	return ""
}

// inCache: what a cache writes is no change of state, and neither is what brings a schema
// up to date: nobody is told of that.
func (b *builder) inCache() bool {
	return strings.Contains(strings.ToLower(b.recvName()), "cache") || strings.Contains(strings.ToLower(b.ownName()), "migrat")
}

// constantUpdate: gorm's Update("state", "sent") sets a constant.
func constantUpdate(c *ssa.CallCommon) bool {
	_, args := ssax.ReceiverAndArgs(c)
	if len(args) != 2 {
		return false
	}
	for _, a := range args {
		if m, ok := a.(*ssa.MakeInterface); ok {
			a = m.X
		}
		if _, ok := a.(*ssa.Const); !ok {
			return false
		}
	}
	return true
}

// ByMethod: the text is not known; an Exec that is not a read writes.
func ByMethod(e *ir.Effect, method string, verb sqltext.Verb) bool {
	if verb == sqltext.VerbOther {
		return false
	}
	name := strings.ToLower(method)
	switch {
	case strings.Contains(name, "exec"):
		e.Kind = catalog.Write
	case strings.Contains(name, "batch"):
		e.Kind = catalog.Write
	default:
		e.Kind = catalog.Read
	}
	return true
}

// Purpose is the kind of a catalogued publish by what it is given and where it
// stands.
//
// A message to a person is a side effect. A hint is what goes to a broker that
// keeps it for nobody, from a function that tells nobody of the failure: who
// wrote it counts on no one to get it.
func Purpose(n *ir.Node, e *catalog.Entry, f *ir.Func) catalog.Kind {
	switch {
	case e.Kind != catalog.Publish:
	case e.Recipient != "" && sets(n.Arg(e.Payload), e.Recipient):
		return catalog.SideEffect
	case e.Transient && !Answers(f):
		return catalog.Notify
	}
	return e.Kind
}

// sets reports whether a struct that is made in the function is given a field.
func sets(v *ir.Value, field string) bool {
	if v == nil {
		return false
	}
	return v.Kind == ir.ValueStruct && slices.Contains(v.Names, field) ||
		v.Kind != ir.ValueStruct && slices.ContainsFunc(v.Of, func(o *ir.Value) bool { return sets(o, field) })
}

// Answers reports whether a function can tell somebody of a failure: it returns
// an error, or serves a request.
func Answers(f *ir.Func) bool {
	return f.ErrResult >= 0 || slices.ContainsFunc(f.Params, func(p ir.Param) bool { return p.Request })
}

// expires reports whether the function lets the messages of a topic expire: what
// is put into a list that is kept for a while is a buffer, whose readers look it
// up, and no queue.
func (b *builder) expires(topic ssa.Value) bool {
	if topic == nil {
		return false
	}
	for _, block := range b.fn.Blocks {
		for _, i := range block.Instrs {
			c, ok := i.(ssa.CallInstruction)
			if !ok {
				continue
			}
			e := b.entryOf(c.Common())
			if e == nil || e.Kind != catalog.Ignore || e.Expires == catalog.NoArg {
				continue
			}
			if same(ssaArg(c.Common(), e.Expires), topic) {
				return true
			}
		}
	}
	return false
}

// same: one value, or equal constants.
func same(a, b ssa.Value) bool {
	if a == b {
		return true
	}
	x, ok := a.(*ssa.Const)
	y, ok2 := b.(*ssa.Const)
	return ok && ok2 && x.Value != nil && y.Value != nil && constant.Compare(x.Value, token.EQL, y.Value)
}

// notesLife: the same of a builder's chain: Update("last_seen", now).
func notesLife(e *ir.Effect) bool {
	if e.Op != catalog.Update || len(e.Data.Clauses) == 0 {
		return false
	}
	s, _ := e.Chained()
	return s != nil && heuristic.SignsOfLife(s.Set)
}

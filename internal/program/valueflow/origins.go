package valueflow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// Origins names the fields and columns that a value is made of, however many functions pass it on.
type Origins struct {
	// Fields is sorted.
	Fields []Origin
	Consts []string
	// Getters lists the methods of interfaces that supply a part and take no argument, such as Headers of a message.
	Getters []string
	// IsGenerated reports whether a part is random, is the time, or was assigned to a new row by the database.
	IsGenerated bool
	// Locality says to what else the parts are specific.
	Locality ir.Locality
	// IsPartial reports whether a part has no known name, such as a whole message or a setting.
	IsPartial bool
	// HasAlternatives reports whether several callers or callees each supply a value.
	HasAlternatives bool
	// Funcs lists the functions through which the value passes.
	Funcs []*ir.Func
}

// An Origin is a column, or a field of a message or request.
type Origin struct {
	// Path is the column, or the dotted path of the field.
	Path string
	// Table is the table of a column, if that is known.
	Table    string
	IsStored bool
	// InBody reports whether the field belongs to the body of a message, as opposed to the broker's envelope.
	InBody bool
}

// OriginsAt returns the origins of o, a lineage in the last function of path.
func (tr *Tracer) OriginsAt(path []ir.Call, o *ir.Lineage) Origins {
	w := &originWalk{Tracer: tr, seen: map[activeRef][]selection{}}
	w.visit(framesOf(path), o, selection{})
	slices.SortFunc(w.Fields, func(a, b Origin) int {
		return cmp.Or(strings.Compare(a.Path, b.Path), strings.Compare(a.Table, b.Table))
	})
	w.Fields, w.Consts = slices.Compact(w.Fields), slices.Compact(slices.Sorted(slices.Values(w.Consts)))
	w.IsPartial = w.IsPartial || o.IsEmpty()
	return w.Origins
}

// An originWalk follows references until it finds a value that was selected by name from data that the program has not made.
type originWalk struct {
	*Tracer
	Origins
	seen map[activeRef][]selection
}

// A selection says which part of a lineage is in the value. The lineage of a nested field may cover its whole struct.
type selection struct {
	// field is the name of the last field that was selected, if any.
	field string
	// mayBeOther reports whether the lineage may belong to a neighbor of that field.
	mayBeOther bool
}

func (w *originWalk) visit(c *frame, o *ir.Lineage, sel selection) {
	if o == nil || c == nil || c.f == nil {
		return
	}
	if !slices.Contains(w.Funcs, c.f) {
		w.Funcs = append(w.Funcs, c.f)
	}
	w.Consts = append(w.Consts, o.Consts...)
	w.IsGenerated = w.IsGenerated || o.Sources.Has(ir.FromNondeterministic)
	locality := o.Locality &^ ir.OfAnyField
	if !sel.mayBeOther {
		w.Locality |= locality
	}
	w.IsPartial = w.IsPartial || locality != 0 || o.Sources&(ir.FromUnknown|ir.FromRemote) != 0
	switch {
	case len(o.Refs) > 0 && o.MessageFields == "": // the references say which part of the message or row it is
	case o.Sources.Has(ir.FromMessage):
		for name := range strings.SplitSeq(o.MessageFields, ",") {
			w.add(Origin{Path: name})
		}
	case o.Sources.Has(ir.FromStored):
		w.IsPartial = true
	}
	for _, r := range o.Refs {
		w.follow(c, r, selection{cmp.Or(heuristic.Unqualified(r.Field), sel.field), sel.mayBeOther || o.Locality&ir.OfAnyField != 0})
	}
	for _, f := range o.Fields {
		w.visit(c, f.Content(), selection{sel.field, sel.mayBeOther || heuristic.Unqualified(f.Name) != sel.field})
	}
}

func (w *originWalk) add(o Origin) {
	if o.Path == "" {
		w.IsPartial = true
		return
	}
	o.InBody = o.InBody || !o.IsStored && slices.ContainsFunc(strings.Split(o.Path, "."), catalog.BodyFields.Has)
	w.Fields = append(w.Fields, o)
}

func (w *originWalk) hasGivenUp() bool { return len(w.seen) > limit.OriginRefs.Max() }

func (w *originWalk) follow(c *frame, r ir.LineageRef, sel selection) {
	key := activeRef{c.f, c.node, r}
	if w.hasGivenUp() || slices.Contains(w.seen[key], sel) {
		return
	}
	w.seen[key] = append(w.seen[key], sel)
	if w.hasGivenUp() {
		w.IsPartial = true
		return
	}
	switch n := c.f.Node(r.Index); {
	case r.Kind == ir.RefRead && n != nil:
		read := readOf(n, r.Field)
		inserts := func(e *ir.Effect) bool { return e.Statement != nil && e.Statement.Verb == sqltext.VerbInsert }
		upserts := func(e *ir.Effect) bool { return inserts(e) && e.Statement.Conflict != sqltext.ConflictNone }
		switch {
		case n.HasEffect(upserts): // the row may be an old one
			w.IsPartial = true
		case n.HasEffect(inserts):
			w.IsGenerated = true
		case n.HasEffect(func(e *ir.Effect) bool { return e.Statement != nil && len(e.Statement.Tables) > 1 }): // it may be of any table of the join
			w.add(Origin{Path: read.Field, IsStored: true})
		default:
			w.add(Origin{Path: read.Field, Table: cmp.Or(read.Table, read.Entity), IsStored: true})
		}
		return
	case r.Kind == ir.RefDelta && r.Index < len(c.f.Deltas): // a concatenation
		w.visit(c, c.f.Deltas[r.Index].All, sel)
		return
	case r.Kind == ir.RefCall && r.Field == "" && n != nil && n.Iface != "" && len(n.Args) == 1:
		w.Getters = append(w.Getters, n.Method)
	}
	targets := w.targetsOf(c, r)
	for _, x := range targets {
		w.HasAlternatives = w.HasAlternatives || x.frame.f != targets[0].frame.f && x.frame != c
		w.visit(x.frame, x.lineage, sel)
	}
	if len(targets) == 0 {
		w.addUnresolved(c, r)
	}
}

// targetsOf is [Tracer.resolveRef]. The arguments of all callers are many, and the same in each walk.
func (w *originWalk) targetsOf(c *frame, r ir.LineageRef) []framedLineage {
	if c.caller != nil || r.Kind != ir.RefParam {
		return w.resolveRef(c, r)
	}
	return memo.Get(&w.arguments, input{c.f, r}, func(input) []framedLineage { return w.resolveRef(c, r) })
}

// addUnresolved adds a reference to an input of the program, or to a function without a body.
func (w *originWalk) addUnresolved(c *frame, r ir.LineageRef) {
	n := c.f.Node(r.Index)
	switch {
	case r.Kind == ir.RefParam && (r.Index > 0 || !c.f.Method): // the fields of a receiver are settings
		w.add(Origin{Path: r.Field})
	case r.Kind != ir.RefCall && r.Kind != ir.RefMutation, n == nil:
		w.IsPartial = true
	case r.Field != "":
		w.add(Origin{Path: r.Field, IsStored: w.queryRef(c, r).Has(ir.FromStored), InBody: readsMessage(n) && catalog.BodyFields.Has(n.Method)})
	case readsMessage(n) && len(n.Args) == 1: // msg.Subject()
		w.add(Origin{Path: n.Method})
	default:
		w.IsPartial = true
	}
}

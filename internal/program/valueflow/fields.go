package valueflow

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/limit"
	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/classify"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// Read identifies the table and field that a value was read from. Unknown parts are
// empty.
type Read struct {
	Table, Field string
	// Entity is the row type, which identifies the table if Table is empty.
	Entity string
	// Named is the name that the code gives the table; see [Read.TableID].
	Named ir.TableName
	// Shown is a better name, such as that of a collection, if Entity is only the type of a filter or pipeline.
	Shown string
	// Statement is the query, or nil if unknown.
	Statement *sqltext.Statement
	// Keyed reports whether the value is from a key-value store, whose writes need not be known by field.
	Keyed bool
	// Update is the update document of the write that has returned the value, or nil.
	Update *ir.Lineage
}

// TableID returns the identity of the table of r.
func (r Read) TableID() ir.TableID { return ir.NewTableID(r.Named, cmp.Or(r.Table, r.Entity)) }

// KnownTable is like [Read.TableID], but returns the zero value if only the row type suggests the table.
func (r Read) KnownTable() ir.TableID {
	if r.Table == "" && r.Named.By != ir.ByConstant && r.Named.By != ir.ByModel {
		return ir.TableID{}
	}
	return r.TableID()
}

// SeemsToShareTable reports whether r is likely to be from the table of e, or neither table is known.
func (r Read) SeemsToShareTable(e *ir.Effect) bool {
	return r.KnownTable().IsLikelyOrBothUnknown(e.KnownTable())
}

// ReadOf returns a read of a column of a table.
func ReadOf(table ir.TableID, column string) Read {
	return Read{Table: table.Guess, Named: table.Name, Field: column}
}

// FieldsAt returns the individually assigned fields of the struct o at the end of
// path, and the sources of the rest of it.
func (tr *Tracer) FieldsAt(path []ir.Call, o *ir.Lineage) ([]Assignment, ir.Sources) {
	tr.graph.mu.Lock()
	key := framedLineage{tr.graph.internPath(path), tr.graph.internLineage(o)}
	tr.graph.mu.Unlock()
	found := memo.Get(&tr.fieldLists, key, func(framedLineage) fieldList {
		p := &fieldWalk{a: tr, seen: map[activeRef]bool{}, steps: new(int)}
		p.visit(framesOf(path), o, "")
		for i := range p.fields {
			p.fields[i].Consts = slices.Clip(p.fields[i].Consts)
		}
		return p.fieldList
	})
	return slices.Clone(found.fields), found.whole
}

// A fieldList is the result of [Tracer.FieldsAt].
type fieldList struct {
	fields []Assignment
	whole  ir.Sources
}

// ConstsAt returns the constants that o may be at the end of path.
func (tr *Tracer) ConstsAt(path []ir.Call, o *ir.Lineage) []string {
	return tr.graph.consts(tr.traceAt(path, o, allCallers))
}

func (g *Graph) consts(v *flow) []string {
	g.mu.Lock()
	g.collect(math.MaxInt, func(*flow) bool { return true }, []*flow{v}, false)
	var out []string
	for _, part := range g.collected {
		out = append(out, part.consts...)
	}
	g.mu.Unlock()
	slices.Sort(out)
	return slices.Compact(out)
}

// ReadsAt returns the reads that o depends on at the end of path.
func (tr *Tracer) ReadsAt(path []ir.Call, o *ir.Lineage) []Read {
	return memo.Get(&tr.readLists, tr.traceAt(path, o, allCallers), func(v *flow) (out []Read) {
		reads := tr.graph.readsOf(v)
		out = slices.Grow(out, len(reads))
		for _, read := range reads {
			out = append(out, *read)
		}
		return slices.Clip(out)
	})
}

// CanonicalReadsAt is like ReadsAt for a client that asks about very many paths. It keeps no list, and
// gives equal reads one address. They must not be modified.
func (tr *Tracer) CanonicalReadsAt(path []ir.Call, o *ir.Lineage) []*Read {
	return tr.graph.readsOf(tr.traceAt(path, o, allCallers))
}

func (g *Graph) readsOf(v *flow) (reads []*Read) {
	g.eachRead(limit.StoredFlows, func(read *markedRead) { reads = append(reads, &read.Read) }, v)
	return reads
}

// ReadsOf returns the reads that o depends on in f, over all callers.
func (tr *Tracer) ReadsOf(f *ir.Func, o *ir.Lineage) []Read {
	return tr.ReadsAt([]ir.Call{{Func: f}}, o)
}

// NondeterminismAt returns the symbols of the functions that generate the
// nondeterministic inputs of o.
func (tr *Tracer) NondeterminismAt(path []ir.Call, o *ir.Lineage) []string {
	return tr.generatorsOf(tr.traceAt(path, o, allCallers))
}

func (tr *Tracer) generatorsOf(v *flow) []string {
	return memo.Get(&tr.generatorLists, v, func(v *flow) (out []string) {
		hasGenerator := func(part *flow) bool { return part.hasGenerator }
		tr.graph.visitNearest(limit.StoredFlows, hasGenerator, func(part *flow) { out = append(out, part.generators...) }, v)
		return slices.Clip(out)
	})
}

// eachRead calls do once for each read that the flows depend on.
func (g *Graph) eachRead(bound limit.Limit, do func(*markedRead), flows ...*flow) {
	g.visitNearest(bound, func(part *flow) bool { return part.hasRead }, func(part *flow) {
		for _, read := range part.reads {
			if read.mark != part.mark {
				read.mark = part.mark
				do(read)
			}
		}
	}, flows...)
}

// readOf describes a field of the data that n reads.
func readOf(n *ir.Node, field string) Read {
	x := Read{Field: field, Keyed: n.KeyAccess != nil || n.Entry != nil && n.Entry.ReturnsStoredData()}
	for i := range n.Effects {
		if e := &n.Effects[i]; x.Table == "" {
			x.Table, x.Statement, x.Entity = e.Table, e.Statement, classify.EntityName(e.Hints)
			x.Shown, x.Named = e.Shown(x.Entity), e.TableName()
			if e.Kind == catalog.Write && len(e.Data.Operators) > 0 {
				x.Update = e.Data.Whole
			}
		}
	}
	if field == "" {
		x.Field = soleColumn(n)
	} else if s := x.Statement; s != nil && !slices.Equal(s.Selected, s.Origins) { // the field may be named after an alias
		isField := func(name string) bool { return catalog.SameName(name, field) }
		if i := slices.IndexFunc(s.Selected, isField); i >= 0 && !slices.ContainsFunc(s.Origins, isField) {
			x.Field = s.Origins[i]
		}
	}
	return x
}

// soleColumn returns the column that n reads, or "" unless there is exactly one.
func soleColumn(n *ir.Node) string {
	if n.KeyAccess != nil {
		return n.KeyAccess.Field
	}
	if len(n.Effects) != 1 || n.Effects[0].Kind != catalog.Read {
		return ""
	}
	columns := n.Effects[0].Data.Only
	if s := n.Effects[0].Statement; s != nil {
		columns = s.Origins
	}
	if len(columns) != 1 || columns[0] == "*" {
		return ""
	}
	return columns[0]
}

// fieldWalk follows a struct to the assignments of its fields.
type fieldWalk struct {
	a *Tracer
	fieldList
	seen map[activeRef]bool
	// outer is the walk whose addCopied started this one, or nil.
	outer *fieldWalk
	// steps counts the references that the outermost walk and its inner ones have followed.
	steps *int
}

func (p *fieldWalk) hasSeen(key activeRef) bool {
	return p != nil && (p.seen[key] || p.outer.hasSeen(key))
}

// isDecided reports whether an inner walk has failed: addCopied needs exactly one field.
func (p *fieldWalk) isDecided() bool { return p.outer != nil && len(p.fields) > 1 }

// visit collects the assignments to the field want, or to all fields if want is
// empty.
func (p *fieldWalk) visit(c *frame, o *ir.Lineage, want string) {
	if o == nil || c == nil || c.f == nil {
		return
	}
	p.whole |= o.Sources
	for _, f := range o.Fields {
		if p.isDecided() {
			return
		}
		if (want == "" || f.Name == want) && p.addCopied(c, f) {
			continue
		}
		if want == "" || f.Name == want || strings.HasPrefix(f.Name, want+".") {
			p.add(c, f)
		}
	}
	for _, r := range o.Refs {
		key := activeRef{c.f, c.node, r}
		if p.hasSeen(key) || p.isDecided() {
			continue
		}
		p.seen[key] = true
		if *p.steps++; *p.steps > limit.FieldSteps.Max() { // the rest counts as a whole
			p.whole |= p.a.queryRef(c, r)
			continue
		}
		field := r.Field
		base := r
		if r.Kind == ir.RefParam && isIndex(field) {
			field = "" // an element of a variadic parameter is an argument of its own
		} else {
			base.Field = ""
		}
		next := p.a.resolveRef(c, base)
		if field != "" && want != "" || len(next) == 0 {
			p.whole |= p.a.queryRef(c, r)
			continue
		}
		for _, x := range next {
			p.visit(x.frame, x.lineage, field+want)
		}
	}
}

// isIndex reports whether the name of a field is a number.
func isIndex(field string) bool { return field != "" && strings.Trim(field, "0123456789") == "" }

// addCopied handles a field that is initialized from a field of a loaded entity, as
// in a struct of sqlc parameters. The assignments to the entity then count instead.
func (p *fieldWalk) addCopied(c *frame, f ir.FieldLineage) bool {
	if f.At == 0 || f.At > len(c.f.Assigns) || !c.f.Assigns[f.At-1].Initializes || !p.a.query(c, f.Of).Has(ir.FromStored) {
		return false
	}
	entity := &fieldWalk{a: p.a, seen: map[activeRef]bool{}, outer: p, steps: p.steps}
	entity.visit(c, f.Of, "")
	if !entity.whole.Has(ir.FromStored) || len(entity.fields) != 1 {
		return false
	}
	entity.fields[0].Name = f.Name
	p.fields, p.whole = append(p.fields, entity.fields[0]), p.whole|entity.whole
	return true
}

func (p *fieldWalk) add(c *frame, f ir.FieldLineage) {
	part := Assignment{Name: f.Name, From: p.a.query(c, f.Of)}
	if f.At == 0 && part.From.Has(ir.FromStored) {
		p.whole |= ir.FromStored // it was read into field by field
		return
	}
	if part.From == ir.FromConst {
		part.Consts = p.a.graph.consts(p.a.trace(c, f.Of, allCallers))
	}
	if part.From.Has(ir.FromNondeterministic) {
		part.Fresh = p.a.generatorsOf(p.a.trace(c, f.Of, allCallers))
	}
	if f.At > 0 && f.At <= len(c.f.Assigns) {
		part.Func, part.At = c.f, &c.f.Assigns[f.At-1]
	}
	i := slices.IndexFunc(p.fields, func(x Assignment) bool { return x.Name == f.Name })
	if i < 0 {
		p.fields = append(p.fields, part)
		return
	}
	old := &p.fields[i]
	if part.replacesLoaded(old) || old.replacesLoaded(&part) {
		if p.whole |= ir.FromStored; old.From.Has(ir.FromStored) {
			*old = part
		}
		return
	}
	old.From |= part.From
	old.Consts = append(old.Consts, part.Consts...)
	if old.At == nil || old.At.Initializes {
		old.Func, old.At = part.Func, part.At
	}
}

// query returns the sources of o in frame c.
func (tr *Tracer) query(c *frame, o *ir.Lineage) ir.Sources {
	return tr.trace(c, o, allCallers).sources
}

func (tr *Tracer) queryRef(c *frame, r ir.LineageRef) ir.Sources {
	return tr.query(c, &ir.Lineage{Refs: []ir.LineageRef{r}})
}

// Assignment describes the value assigned to a column or field.
type Assignment struct {
	Name string
	// From holds the sources of this value, excluding the rest of its struct.
	From ir.Sources
	// Consts holds the possible values if all of them are constants.
	Consts []string
	// Unchanged reports whether the value is written back as it was loaded.
	Unchanged bool
	// MayKeep reports whether the value is either the stored one or comes from the message.
	MayKeep bool
	// Func and At locate the assignment to an entity field. They are nil if the write
	// itself supplies the value.
	Func *ir.Func
	At   *ir.Assign
	// Fresh lists the functions that generate the value nondeterministically, nearest
	// to the write first.
	Fresh []string
}

// replacesLoaded reports whether x changes a field that another function filled from a
// stored row when it built the entity.
func (x *Assignment) replacesLoaded(load *Assignment) bool {
	if x.At == nil || load.At == nil || x.Func == load.Func {
		return false
	}
	isLoaded := load.At.Initializes && load.From.Has(ir.FromStored)
	isReplaced := !x.At.Initializes && !x.From.Has(ir.FromStored)
	return isLoaded && isReplaced
}

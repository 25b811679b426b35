package lower

import (
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/ssax"
)

// changes adds what is stored through a pointer after it was made: fields, what
// calls and function literals that are given it put there.
func (d *deriving) changes(v ssa.Value, out *ir.Lineage) {
	refs := v.Referrers()
	if refs != nil && isAny(v.Type()) && !canChange(v) {
		d.filled(*refs, v, out)
	}
	if refs == nil || !canChange(v) || d.b.ignored(v.Type()) || ssax.IsRequest(v.Type()) { // what is answered is not asked
		return
	}
	for _, r := range *refs {
		switch r := r.(type) {
		case *ssa.FieldAddr:
			if r.X == v {
				d.fieldChanges(r, ssax.FieldName(v.Type(), r.Field), out)
			}
		case *ssa.IndexAddr:
			for _, x := range ssax.StoredIn(r) {
				out.Add(d.of(x).Flat())
			}
		case ssa.CallInstruction:
			if _, list := v.Type().Underlying().(*types.Slice); !list || hasBody(r) {
				d.changedBy(r, v, out)
			}
		case *ssa.MakeInterface:
			d.changes(r, out)
		case *ssa.UnOp:
			if r.Op == token.MUL { // a pointer that is kept in the variable
				d.changes(r, out)
			}
		case *ssa.Store:
			if r.Val == v {
				d.inList(r, out)
			}
		case *ssa.MakeClosure:
			d.captured(r, v, out)
		}
	}
}

// filled: a call that decodes, or is given bytes as well, may store what these say in what
// an any points to.
func (d *deriving) filled(refs []ssa.Instruction, v ssa.Value, out *ir.Lineage) {
	for _, r := range refs {
		if s, ok := r.(*ssa.Store); ok && s.Val == v {
			d.spilled(s, out)
		}
		c, ok := r.(ssa.CallInstruction)
		if !ok {
			continue
		}
		if decodes(c.Common()) || slices.ContainsFunc(c.Common().Args, func(a ssa.Value) bool { return isBytes(a.Type()) }) {
			d.changedBy(c, v, out)
		}
	}
}

// decodes: by its name a function stores what it is given in what another argument points to.
func decodes(c *ssa.CallCommon) bool {
	fn := c.StaticCallee()
	return fn != nil && heuristic.HasAny(strings.ToLower(fn.Name()), "unmarshal", "decode", "deserial", "scan", "bind")
}

func isAny(t types.Type) bool {
	i, ok := t.Underlying().(*types.Interface)
	return ok && i.NumMethods() == 0
}

func isBytes(t types.Type) bool {
	s, ok := t.Underlying().(*types.Slice)
	if !ok {
		return false
	}
	b, ok := s.Elem().Underlying().(*types.Basic)
	return ok && b.Kind() == types.Byte
}

// canChange: pointers, and what holds one.
func canChange(v ssa.Value) bool {
	if m, ok := v.(*ssa.MakeInterface); ok {
		return canChange(m.X)
	}
	switch v.Type().Underlying().(type) {
	case *types.Pointer, *types.Slice:
		return true
	}
	return false
}

func (d *deriving) fieldChanges(f *ssa.FieldAddr, name string, out *ir.Lineage) {
	for _, r := range *f.Referrers() {
		switch r := r.(type) {
		case *ssa.Store:
			if r.Addr == f {
				out.AddField(name, d.of(r.Val), d.b.assign(r, ssax.TypeName(f.X.Type()), name, r.Val))
			}
		case *ssa.FieldAddr:
			d.fieldChanges(r, within(f, name, ssax.FieldName(f.Type(), r.Field)), out)
		case *ssa.UnOp:
			d.pointedChanges(r, f, name, out)
		case ssa.CallInstruction:
			inner := &ir.Lineage{}
			d.changedBy(r, f, inner)
			if !inner.Empty() {
				out.AddField(name, inner, 0)
			}
		case *ssa.MakeInterface:
			inner := &ir.Lineage{}
			d.changes(r, inner)
			if !inner.Empty() {
				out.AddField(name, inner, 0)
			}
		}
	}
}

// pointedChanges adds what is stored in the fields of what a field points to.
func (d *deriving) pointedChanges(v *ssa.UnOp, f *ssa.FieldAddr, name string, out *ir.Lineage) {
	if _, ok := v.Type().Underlying().(*types.Pointer); !ok || v.Op != token.MUL || strings.Count(name, ".") >= ir.MaxFieldDepth {
		return
	}
	for _, r := range *v.Referrers() {
		if inner, ok := r.(*ssa.FieldAddr); ok {
			d.fieldChanges(inner, within(f, name, ssax.FieldName(inner.X.Type(), inner.Field)), out)
		}
	}
}

// within is the name of a field of a struct that is a field itself; one that is embedded
// lends its fields' names to the outer.
func within(outer *ssa.FieldAddr, name, inner string) string {
	if p, ok := outer.X.Type().Underlying().(*types.Pointer); ok {
		if s, ok := p.Elem().Underlying().(*types.Struct); ok && s.Field(outer.Field).Embedded() {
			return inner
		}
	}
	return name + "." + inner
}

// captured: what a literal stores in a variable of ours.
func (d *deriving) captured(m *ssa.MakeClosure, v ssa.Value, out *ir.Lineage) {
	fn := m.Fn.(*ssa.Function)
	for i, x := range m.Bindings {
		if x == v && i < len(fn.FreeVars) && storedTo(fn.FreeVars[i]) {
			out.AddRef(ir.LineageRef{Kind: ir.RefCapture, Index: d.b.bound(m), Result: i})
		}
	}
}

// storedTo reports whether anything but reading is done to a captured variable.
func storedTo(v *ssa.FreeVar) bool {
	return slices.ContainsFunc(*v.Referrers(), func(r ssa.Instruction) bool {
		u, ok := r.(*ssa.UnOp)
		return !ok || u.Op != token.MUL || canChange(u)
	})
}

// spilled: an any whose address is taken, as in json.Unmarshal(data, &out), lives in a variable.
func (d *deriving) spilled(s *ssa.Store, out *ir.Lineage) {
	a, variable := s.Addr.(*ssa.Alloc)
	if _, param := s.Val.(*ssa.Parameter); param && variable {
		d.changes(a, out)
	}
}

// inList: v is an element of a call's variadic arguments.
func (d *deriving) inList(s *ssa.Store, out *ir.Lineage) {
	x, ok := s.Addr.(*ssa.IndexAddr)
	if !ok {
		return
	}
	list, ok := x.X.(*ssa.Alloc)
	if !ok {
		return
	}
	for _, r := range *list.Referrers() {
		slice, ok := r.(*ssa.Slice)
		if !ok {
			continue
		}
		for _, r := range *slice.Referrers() {
			if c, ok := r.(ssa.CallInstruction); ok && !d.scanned(c, x, out) && !d.scannedBehind(c, s.Val, out) {
				d.changedBy(c, slice, out)
			}
		}
	}
}

// changedBy adds what a call stores through one of its arguments. A function that
// nobody has read may store any of the others there.
func (d *deriving) changedBy(i ssa.CallInstruction, v ssa.Value, out *ir.Lineage) {
	c := i.Common()
	if _, ok := c.Value.(*ssa.Builtin); ok {
		return
	}
	if e := d.b.entryOf(c); e != nil {
		if placeholder(e, c, v) {
			return
		}
		if read := d.b.readsModel(i, e); read != nil {
			out.Bits |= ir.FromStored
			d.reading(read, ir.FromStored, out)
			return
		}
		if bits := FilledBy(e); bits != 0 {
			out.Bits |= bits
			d.reading(i, bits, out)
		}
		return
	}
	at := argumentIndex(c, v)
	if at < 0 {
		return
	}
	if fn := c.StaticCallee(); fn == nil || len(fn.Blocks) > 0 {
		out.AddRef(ir.LineageRef{Kind: ir.RefChange, Index: d.b.ids[i], Result: at})
		return
	}
	if looksOnly(c.StaticCallee()) {
		return
	}
	for _, a := range c.Args {
		if a != v {
			out.Add(d.of(a).Flat())
		}
	}
	d.encoded(i, out)
}

// encoded: what writes into the variable is made first, and then given what to write:
// json.NewEncoder(&buf).Encode(order).
func (d *deriving) encoded(i ssa.CallInstruction, out *ir.Lineage) {
	maker, ok := i.(*ssa.Call)
	if !ok || maker.Call.StaticCallee() == nil || maker.Call.StaticCallee().Name() != "NewEncoder" {
		return
	}
	if next := linkBehind(maker); next != nil {
		_, args := ssax.ReceiverAndArgs(next.Common())
		out.Add(d.union(args).Flat())
	}
}

// placeholder: the value is given for a placeholder of a statement, which stores nothing
// in it.
func placeholder(e *catalog.Entry, c *ssa.CallCommon, v ssa.Value) bool {
	at := argumentIndex(c, v)
	if c.IsInvoke() || c.Signature().Recv() != nil {
		at--
	}
	return e.Kind == catalog.SQL && at > e.SQL
}

// looksOnly: a validator is given pointers to fields and stores nothing there.
func looksOnly(fn *ssa.Function) bool {
	return fn.Pkg != nil && heuristic.HasAny(fn.Pkg.Pkg.Path(), "validation", "validator")
}

// hasBody: a library's function rarely stores into a slice that it is given.
func hasBody(i ssa.CallInstruction) bool {
	fn := i.Common().StaticCallee()
	return fn != nil && len(fn.Blocks) > 0
}

// FilledBy is what a catalogued call stores in the variables that it is given.
func FilledBy(e *catalog.Entry) ir.Sources {
	switch e.Kind {
	case catalog.Read, catalog.SQL:
		return ir.FromStored
	case catalog.Receive, catalog.Verify:
		return ir.FromMessage
	}
	return 0
}

// argumentIndex is the place of v among the arguments of a node.
func argumentIndex(c *ssa.CallCommon, v ssa.Value) int {
	at := slices.Index(c.Args, v)
	if at >= 0 && c.IsInvoke() {
		at++
	}
	if at < 0 && c.IsInvoke() && c.Value == v {
		return 0
	}
	return at
}

// scanned adds the column that a call of Scan stores through one of its arguments; false
// where the statement is not known.
func (d *deriving) scanned(i ssa.CallInstruction, at *ssa.IndexAddr, out *ir.Lineage) bool {
	c := i.Common()
	name := ""
	if c.IsInvoke() {
		name = c.Method.Name()
	} else if fn := c.StaticCallee(); fn != nil {
		name = fn.Name()
	}
	k, ok := at.Index.(*ssa.Const)
	if name != "Scan" || !ok {
		return false
	}
	recv, _ := ssax.ReceiverAndArgs(c)
	if x, ok := recv.(*ssa.Extract); ok {
		recv = x.Tuple
	}
	query, ok := recv.(*ssa.Call)
	if !ok {
		return false
	}
	n, _ := constant.Int64Val(constant.ToInt(k.Value))
	columns := d.b.selected(query)
	if int(n) >= len(columns) {
		return false
	}
	out.Bits |= ir.FromStored
	out.AddRef(ir.LineageRef{Kind: ir.RefRead, Index: d.b.ids[query], Field: columns[n]})
	return true
}

// selected are the columns that a query hands back.
func (b *builder) selected(query *ssa.Call) []string {
	if got, ok := b.queries[query]; ok {
		return got
	}
	var out []string
	if e := b.entryOf(query.Common()); e != nil && e.Kind == catalog.SQL {
		if v := textArg(query.Common(), e.SQL); v != nil {
			out = sqltext.Parse(b.text(v, textDepth)...)[0].Selected
		}
	}
	b.queries[query] = out
	return out
}

// scannedBehind adds what a row that is behind an interface of the module's own stores in a
// variable: Scan(...any) error of what a function takes that scans a row and one of many
// alike. The field or variable says what the column is called.
func (d *deriving) scannedBehind(i ssa.CallInstruction, into ssa.Value, out *ir.Lineage) bool {
	c := i.Common()
	if !c.IsInvoke() || c.Method.Name() != "Scan" {
		return false
	}
	sig := c.Method.Signature()
	if !sig.Variadic() || sig.Params().Len() != 1 || sig.Results().Len() != 1 || !ssax.IsError(sig.Results().At(0).Type()) {
		return false
	}
	if m, ok := into.(*ssa.MakeInterface); ok {
		into = m.X
	}
	name := ""
	switch x := into.(type) {
	case *ssa.FieldAddr:
		name = ssax.FieldName(x.X.Type(), x.Field)
	case *ssa.Alloc:
		name = x.Comment
	}
	out.Bits |= ir.FromStored
	for _, r := range d.of(c.Value).Flat().Refs {
		if r.Field == "" {
			r.Field = name
		}
		out.AddRef(r)
	}
	return true
}

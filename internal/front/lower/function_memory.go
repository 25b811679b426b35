package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
)

// recordMemoryWrites sets Func.MemoryWrites. It needs the payloads, and must be the last to ask for a lineage.
func (b *funcBuilder) recordMemoryWrites() {
	// The assignments and sums that only these lineages refer to say nothing about stored rows.
	assigns, deltas := b.out.Assigns, b.out.Deltas
	defer func() { b.out.Assigns, b.out.Deltas = assigns, deltas }()
	isSum := func(o *ir.Lineage) bool {
		return o != nil && slices.ContainsFunc(o.Refs, func(r ir.LineageRef) bool { return r.Kind == ir.RefDelta })
	}
	for instr := range ssax.AllInstrs(b.fn) {
		var w ir.MemoryWrite
		switch i := instr.(type) {
		case *ssa.Store:
			w = b.fieldWrite(i)
		case *ssa.MapUpdate:
			w = b.entryWrite(i)
		}
		if !w.Value.IsEmpty() && !w.Value.IsConstant() && !isSum(w.Value) && !isSum(w.Key) {
			w.Block, w.Pos = instr.Block().Index, b.syntax.position(instr.Pos())
			b.out.MemoryWrites = append(b.out.MemoryWrites, w)
		}
	}
}

// fieldWrite describes store if it assigns a field of a parameter or of a map's entry. Otherwise the result has no value.
func (b *funcBuilder) fieldWrite(store *ssa.Store) (w ir.MemoryWrite) {
	field, entity := ssax.SelectedField(store.Addr)
	if entity == nil || allocOf(entity) != nil { // a literal or a copy, which counts where it is put in a map
		return w
	}
	w.Owner, w.Field = ssax.TypeName(entity.Type()), field
	if w.IsState = heuristic.StateColumn.Matches(field); !w.IsState && !b.seesVersion() {
		return w
	}
	outlivesCall := func(v ssa.Value) bool {
		lookup, isEntry := v.(*ssa.Lookup)
		_, isParam := v.(*ssa.Parameter)
		return isParam || isEntry && b.lastingMap(lookup.X) != ""
	}
	switch origin := defs.Find(entity, defs.Copies|defs.Assignments, outlivesCall).(type) {
	case *ssa.Parameter:
		w.Param = b.paramIndex(origin)
	case *ssa.Lookup:
		w.Map, w.Key = b.lastingMap(origin.X), b.deps.lineage(origin.Index).Flatten()
	default:
		return w
	}
	w.Value = b.deps.lineage(store.Val).Flatten()
	return w
}

// entryWrite is like fieldWrite for a whole entry. Of a struct, it describes the first state.
func (b *funcBuilder) entryWrite(update *ssa.MapUpdate) (w ir.MemoryWrite) {
	if w.Map = b.lastingMap(update.Map); w.Map == "" {
		return w
	}
	t := update.Value.Type()
	if entity := ssax.StructOf(t); entity != nil {
		w.Owner = ssax.TypeName(t)
		for field := range entity.Fields() {
			if heuristic.StateColumn.Matches(field.Name()) {
				w.Field, w.IsState = field.Name(), true
				break
			}
		}
	} else {
		source := variableName(update.Value)
		if heuristic.VersionColumn.Matches(source) {
			return w
		}
		w.IsState = heuristic.StateColumn.Matches(source)
	}
	if !w.IsState && !b.seesVersion() {
		return w
	}
	w.Key, w.Value = b.deps.lineage(update.Key).Flatten(), b.deps.lineage(update.Value)
	if i := slices.Index(w.Value.FieldNames(), w.Field); i >= 0 { // it replaces what a copy of the old entry had
		w.Value = w.Value.Fields[i].Of
	} else if w.Field != "" {
		w.Value = w.Value.Field(w.Field)
	}
	w.Value = w.Value.Flatten()
	return w
}

// lastingMap returns the location key of the map m if that outlives the function, and otherwise "".
func (b *funcBuilder) lastingMap(m ssa.Value) string {
	if !isSharedMap(m) {
		return ""
	}
	return b.types.sharedMap(m)
}

// seesVersion reports whether one of the function's payloads has a version.
func (b *funcBuilder) seesVersion() bool {
	return slices.ContainsFunc(b.out.Payloads, func(p *ir.Payload) bool { return len(p.Versions) > 0 })
}

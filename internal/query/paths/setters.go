package paths

import (
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file follows a transaction that is assigned to a field of an existing struct, by a
// setter or a functional option. Structs of one type are not told apart.

// A fieldSet is a set of the locations in setterIndex.bits.
type fieldSet uint32

// A setterIndex holds the locations that may be assigned a transaction after their construction.
type setterIndex struct {
	once sync.Once
	// bits numbers those that hold the handle itself. One that does not fit in a fieldSet has 0.
	bits map[string]fieldSet
	// untracked holds those with an assignment that a walk may miss.
	untracked map[string]bool
	// holders holds the struct types that have such a field.
	holders map[string]bool
}

func (w *Walker) setters() *setterIndex {
	index := &w.cache.setters
	index.once.Do(func() {
		index.bits, index.untracked, index.holders = map[string]fieldSet{}, map[string]bool{}, map[string]bool{}
		for f := range w.Prog.IR.All() {
			for _, r := range f.Reassigns {
				if !isOption(f, r) && w.mayStoreTx(f, r.Value) {
					index.add(r, w.isPlainSetter(f, r))
				}
			}
		}
	})
	return index
}

func (index *setterIndex) add(r ir.Reassignment, isTracked bool) {
	if _, ok := index.bits[r.Key]; !ok && r.Value.AdmitsTx() {
		index.bits[r.Key] = 1 << len(index.bits)
	}
	if !isTracked || index.bits[r.Key] == 0 {
		index.untracked[r.Key] = true
		index.holders[r.Key[:max(strings.LastIndexByte(r.Key, '.'), 0)]] = true
	}
}

func (index *setterIndex) isUntracked(key string) bool { return index.untracked[key] }

func (index *setterIndex) isUntrackedField(v *ir.Value) bool {
	return index.holders[v.Owner] && index.untracked[v.FieldKey()]
}

// isUntrackedVariable is isUntracked for a variable that f has captured. Only f itself is recorded as assigning it.
func (index *setterIndex) isUntrackedVariable(f *ir.Func, v *ir.Value) bool {
	return len(f.Reassigns) > 0 && index.untracked[v.LocationKey(f.Symbol)]
}

// isSetter reports whether f may assign a transaction to a location.
func (index *setterIndex) isSetter(f *ir.Func) bool {
	return slices.ContainsFunc(f.Reassigns, func(r ir.Reassignment) bool { return index.bits[r.Key] != 0 })
}

// isPlainSetter reports whether r stores a parameter of f, and a walk sees every call of f.
func (w *Walker) isPlainSetter(f *ir.Func, r ir.Reassignment) bool {
	isSkipped := func(c ir.Call) bool { return !w.Prog.Summary.IsRelevant(c.Func.Symbol) }
	return w.Prog.IR.Whole && r.Value.Kind == ir.ValueParam && !slices.ContainsFunc(w.Prog.Calls.Edges().Callers[f], isSkipped)
}

// mayStoreTx reports whether v, a value of f, may be a transaction or be built from one.
func (w *Walker) mayStoreTx(f *ir.Func, v *ir.Value) bool {
	inputs := func(x *ir.Value) []*ir.Value {
		if n := f.Node(x.Index); x.Kind == ir.ValueCall && n != nil {
			return slices.DeleteFunc(slices.Clone(n.Args), func(arg *ir.Value) bool { return arg == nil })
		}
		return x.Of
	}
	isTx := func(x *ir.Value) bool {
		return x.Class == catalog.Tx || (x.Class == catalog.Either || isContext(v)) && w.mayBeTx(f, x)
	}
	return v.Kind != ir.ValueNil && cfg.Reaches(isTx, inputs, v)
}

// mayBeTx reports whether a definition of v, anywhere in the program, yields a transaction.
func (w *Walker) mayBeTx(f *ir.Func, v *ir.Value) bool {
	bound := func(d valueflow.Definition) []*ir.Value {
		if n := d.Call().Node; len(n.Effects) > 0 && n.Effects[0].Kind == catalog.Bind {
			return []*ir.Value{n.Effects[0].Handle}
		}
		return nil
	}
	return slices.ContainsFunc(w.Prog.Values.DefinitionsIn(f, v, valueflow.Search{Everywhere: true, Through: bound}), func(d valueflow.Definition) bool {
		switch {
		case d.InContext, d.Class == catalog.Tx:
			return true
		case d.Kind == ir.ValueParam: // of a callback
			return d.Func.Parent != ""
		case d.Kind == ir.ValueWithValue:
			return d.Contains((*ir.Value).AdmitsTx)
		}
		return d.Call().Node != nil && isBegin(d.Call().Node)
	})
}

// applySetter returns s after the call n of t has stored the transactions among args.
func (w *Walker) applySetter(s *State, n *ir.Node, t target, args []value) *State {
	if len(s.Txs) == 0 || !w.setters().isSetter(t.f) {
		return s
	}
	s = w.pool.clone(s)
	// Many repositories may embed the struct, and the call sets only one of them.
	isShared := n.Recv && n.Args[0].Kind == ir.ValueField && n.Args[0].Name == n.Args[0].Type
	for _, r := range t.f.Reassigns {
		if r.Value.Kind != ir.ValueParam || r.Value.Index >= len(args) {
			continue
		}
		h, field := args[r.Value.Index].handle(), w.setters().bits[r.Key]
		switch i := s.txIndex(h.tx); {
		case h.kind == pool:
		case h.kind != txHandle, h.from == guessed, i < 0, isShared:
			s.Txs[len(s.Txs)-1].mayBeKeptIn |= field
		default:
			s.Txs[i].keptIn |= field
		}
	}
	return s
}

// keptTx returns the transaction that was assigned to the field or global v, if any.
func (w *Walker) keptTx(act *activation, s *State, v *ir.Value) value {
	isLocation := v.Kind == ir.ValueField || v.Kind == ir.ValueGlobal
	if len(s.Txs) == 0 || !isLocation || !v.AdmitsTx() || len(w.setters().bits) == 0 {
		return value{}
	}
	key := v.LocationKey("")
	field, isAssigned := w.setters().bits[key]
	if !isAssigned || v.Kind == ir.ValueField && w.evalField(act, s, v).hasTx() {
		return value{}
	}
	mayBeKept := w.setters().isUntracked(key)
	for _, t := range slices.Backward(s.Txs) {
		if t.keptIn&field != 0 {
			return value{kind: txHandle, tx: t.id}
		}
		mayBeKept = mayBeKept || t.mayBeKeptIn&field != 0
	}
	if mayBeKept {
		return s.innermost()
	}
	return value{}
}

// isOption reports whether f is a functional option that stores a captured handle with r:
//
//	func WithTx(tx *sql.Tx) Option { return func(o *options) { o.db = tx } }
func isOption(f *ir.Func, r ir.Reassignment) bool {
	return r.Value.Kind == ir.ValueFree && len(f.Params) == 1 && strings.Contains(r.Key, "."+f.Params[0].Type+".")
}

// isTxOption reports whether a is one or more functions that have captured a transaction.
func (a value) isTxOption() bool { return a.holdsTx() && (a.kind == closure || a.kind == oneOf) }

// optionFields returns the fields of a struct type that the options among the arguments set to a
// transaction, and their values.
func (w *Walker) optionFields(act *activation, owner string) (names []string, values []value) {
	for _, a := range act.params {
		if !a.isTxOption() {
			continue
		}
		for _, t := range w.funcTargets(a) {
			for _, r := range t.f.Reassigns {
				name, ok := strings.CutPrefix(r.Key, owner+".")
				if i := r.Value.Index; ok && isOption(t.f, r) && i < len(t.free) && t.free[i].hasTx() {
					names, values = append(names, name), append(values, t.free[i])
				}
			}
		}
	}
	return names, values
}

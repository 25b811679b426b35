package outcome

import (
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
)

// An Inputs describes what the answers of [Evaluator.After] depend on, without any position.
// If two programs have the same description for the functions of a path, they have the same
// answers. Whatever the evaluator comes to read of a function or node must be added here.
type Inputs struct {
	e *Evaluator
	// methods lists the methods of each type, which is named without a star.
	methods   map[string][]*ir.Func
	functions memo.Map[*ir.Func, *funcInputs]
}

// funcInputs holds the digest of one function, and the functions that an evaluation may get to from it.
type funcInputs struct {
	digest []byte
	next   []*ir.Func
}

// Inputs returns the inputs of e.
func (e *Evaluator) Inputs() *Inputs {
	in := &Inputs{e: e, methods: map[string][]*ir.Func{}}
	for f := range e.prog.All() {
		if end := strings.LastIndex(f.Symbol, ")."); end > 0 && f.Parent == "" {
			receiver := strings.TrimLeft(f.Symbol[:end], "(*")
			in.methods[receiver] = append(in.methods[receiver], f)
		}
	}
	return in
}

// Describe writes the description of the given functions and of all that they may run.
func (in *Inputs) Describe(w io.Writer, funcs ...*ir.Func) {
	next := func(f *ir.Func) []*ir.Func { return in.functions.Get(f, in.read).next }
	for f := range cfg.Reachable(next, funcs...) {
		w.Write(in.functions.Get(f, in.read).digest)
	}
}

func (in *Inputs) read(f *ir.Func) *funcInputs {
	e, h := in.e, sha256.New()
	fmt.Fprintln(h, f.Symbol, f.Parent, f.Synthetic, f.Method, f.Message, e.effects.Reach(f.Symbol))
	fmt.Fprintln(h, len(f.Results), f.ErrResult, f.BoolResult, f.Code.Recover, f.Code.Packed)
	var next []*ir.Func
	for _, name := range f.Code.Names { // of a function value, or of a type that is put in an interface
		fmt.Fprintln(h, len(name), name, e.isOwn(name))
		next = append(append(next, e.prog.Funcs[name]), in.methods[strings.TrimPrefix(name, "*")]...)
	}
	for n := range f.All() {
		callees := e.calls.PossibleCallees(f, n)
		fmt.Fprintln(h, callees)
		e.describeNode(h, n)
		next = append(append(next, e.prog.Funcs[n.Static]), e.prog.Lookup(callees...)...)
	}
	return &funcInputs{h.Sum(nil), slices.DeleteFunc(next, func(g *ir.Func) bool { return g == nil })}
}

// describeNode writes what the catalog, the settings and the rest of the program say about n.
func (e *Evaluator) describeNode(w io.Writer, n *ir.Node) {
	fmt.Fprintln(w, n.Kind, n.Static, n.Iface, n.Delivery, n.Response, n.KeyAccess != nil)
	fmt.Fprintln(w, n.MediatorRequest(), len(e.calls.Servers(n)))
	if entry := e.entryOf(n); entry != nil {
		fmt.Fprintln(w, entry == n.Entry, entry.Kind, entry.Library, entry.ByName, entry.ReplacesBody())
	}
	for i := range n.Effects {
		effect := &n.Effects[i]
		fmt.Fprintln(w, effect.Kind, effect.Statement != nil && effect.Statement.Counts)
	}
}

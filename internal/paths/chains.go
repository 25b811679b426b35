package paths

import (
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/handlers"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/lower"
	"github.com/deliverylint/deliverylint/internal/model"
	"github.com/deliverylint/deliverylint/internal/sqltext"
	"github.com/deliverylint/deliverylint/internal/store"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// The caps of one question for ways; beyond them nothing is known.
const (
	maxWays     = 400
	maxWayDepth = 18
)

// Way is how a delivery comes to an effect: the calls from a handler down to the
// library's function. It is a may: a call through an interface has a way through
// each that implements it.
type Way struct {
	Handler handlers.Handler
	Path    []Level
	From    *valueflow.Provenance
}

// Sources is what a value at the effect is made from, with the functions called as
// the way says.
func (w *Way) Sources(o *ir.Lineage) ir.Sources { return w.From.At(w.Calls(), o) }

// Sums are the sums that a value at the effect is or contains.
func (w *Way) Sums(o *ir.Lineage) []ir.Sum { return w.From.SumsAt(w.Calls(), o) }

// UpTo is the way as far as a function that it goes through; of any other, that alone.
func (w *Way) UpTo(f *ir.Func) *Way {
	if i := slices.IndexFunc(w.Path, func(l Level) bool { return l.Func == f }); i >= 0 {
		return &Way{w.Handler, w.Path[:i+1], w.From}
	}
	return &Way{w.Handler, []Level{{Func: f}}, w.From}
}

// Parts are the fields of a struct at the effect that are assigned one by one, and
// what it is made from otherwise.
func (w *Way) Parts(o *ir.Lineage) ([]valueflow.Assignment, ir.Sources) {
	return w.From.PartsAt(w.Calls(), o)
}

// Consts are the constants that a value at the effect may be.
func (w *Way) Consts(o *ir.Lineage) []string { return w.From.ConstsAt(w.Calls(), o) }

// Fresh are the functions in which what a value at the effect is made from is made anew.
func (w *Way) Fresh(o *ir.Lineage) []string { return w.From.FreshAt(w.Calls(), o) }

// Reads are what a value at the effect was read from.
func (w *Way) Reads(o *ir.Lineage) []valueflow.Read { return w.From.ReadsAt(w.Calls(), o) }

// Statements are the same with the values that a caller hands on beside the text, and the
// way down to the call that tells of these.
func (w *Way) Statements(e *ir.Effect) (es []ir.Effect, level int, data *Way) {
	es, level = w.Effects(e)
	_, at := w.text(e)
	if at < 0 || at == len(w.Path)-1 || len(w.Path[at].Node.List) == 0 {
		return es, level, w
	}
	for i := range es {
		es[i].Data.Params, es[i].Data.Whole = w.Path[at].Node.List, nil
	}
	return es, level, &Way{w.Handler, w.Path[:at+1], w.From}
}

// Text is the level whose call gives the text of a statement; the last where that is not
// known.
func (w *Way) Text(e *ir.Effect) int {
	if _, at := w.text(e); at >= 0 {
		return at
	}
	return len(w.Path) - 1
}

// Aside are ways to the same by code that handles no delivery: the calls of what a delivery
// passes on its way down to a level.
func (w *Chains) Aside(way *Way, level int) []Way {
	var out []Way
	for i := level; i > 0; i-- {
		f := way.Path[i].Func
		if f.Parent == way.Path[i-1].Func.Symbol {
			continue
		}
		for _, c := range w.From.Others(f) {
			if !OnPath(way.Path[i:], c.Func) {
				out = append(out, Way{way.Handler, append([]Level{Level(c)}, way.Path[i:]...), w.From})
			}
		}
	}
	return out
}

// text is that of a statement, and the level whose call gives it; -1 where that is not known.
func (w *Way) text(e *ir.Effect) (string, int) {
	v, i := e.Text, len(w.Path)-1
	for v != nil && i >= 0 {
		switch v.Kind {
		case ir.ValueText:
			return v.Name, i
		case ir.ValueParam:
			v, i = w.argument(i, v.Index)
		case ir.ValueFree:
			v, i = w.captured(i, v.Index)
		default:
			return "", -1
		}
	}
	return "", -1
}

// Effects are what an effect is on the way, and the level at which it is written:
// a statement may be one that a caller hands to the function that runs it.
func (w *Way) Effects(e *ir.Effect) ([]ir.Effect, int) {
	last := len(w.Path) - 1
	if e.Text == nil || e.Statement == nil || e.Statement.Verb != sqltext.VerbUnknown {
		return []ir.Effect{*e}, w.owner(last)
	}
	text, at := w.text(e)
	if at < 0 {
		return nil, last
	}
	return lower.Given(w.Path[last].Node, e, text), w.owner(at)
}

// argument is what the call above a level gives its function.
func (w *Way) argument(i, index int) (*ir.Value, int) {
	if i == 0 || w.Path[i].Func.Parent == w.Path[i-1].Func.Symbol || index >= len(w.Path[i-1].Node.Args) {
		return nil, i
	}
	return w.Path[i-1].Node.Args[index], i - 1
}

// captured is what the literal of a level captures.
func (w *Way) captured(i, index int) (*ir.Value, int) {
	if i == 0 || w.Path[i].Func.Parent != w.Path[i-1].Func.Symbol {
		return nil, i
	}
	for _, v := range w.Path[i-1].Node.Args {
		if v != nil && v.Kind == ir.ValueClosure && v.Name == w.Path[i].Func.Symbol && index < len(v.Of) {
			v = v.Of[index]
			if v.Kind == ir.ValueCell && len(v.Of) > 0 {
				v = v.Of[0]
			}
			return v, i - 1
		}
	}
	return nil, i
}

// Literal is the innermost level of literals within the function of a level.
func (w *Way) Literal(i int) int {
	for i+1 < len(w.Path) && w.Path[i+1].Func.Parent == w.Path[i].Func.Symbol {
		i++
	}
	return i
}

// owner is the level of the function that the literals of a level stand in.
func (w *Way) owner(i int) int {
	for i > 0 && w.Path[i].Func.Parent == w.Path[i-1].Func.Symbol {
		i--
	}
	return i
}

func (w *Way) Calls() []ir.Call {
	out := make([]ir.Call, len(w.Path))
	for i, l := range w.Path {
		out[i] = ir.Call{Func: l.Func, Node: l.Node}
	}
	return out
}

// Ways finds how deliveries come to effects, and what makes a second one harmless.
type Chains struct {
	Prog *model.Program
	From *valueflow.Provenance
}

// NewChains returns the call chains of p.
func NewChains(p *model.Program) *Chains {
	return &Chains{Prog: p, From: valueflow.NewProvenance(p.Values)}
}

// Sure: each call of a way runs the next function of it, and no other.
func (w *Chains) Sure(way *Way) bool {
	return !slices.ContainsFunc(way.Path[:len(way.Path)-1], func(l Level) bool {
		return l.Node.Kind > ir.NodeDefer || l.Node.Static == "" && len(w.Prog.Calls.Resolve(l.Node).Symbols) != 1
	})
}

// EachWrite calls do with the writes, and the statements whose text a caller gives, of what
// handlers reach.
func (w *Chains) EachWrite(do func(f *ir.Func, n *ir.Node, e *ir.Effect)) {
	w.VisitWrites(true, do)
}

func (w *Chains) VisitWrites(handling bool, do func(f *ir.Func, n *ir.Node, e *ir.Effect)) {
	for _, s := range w.Prog.IR.Order {
		f := w.Prog.IR.Funcs[s]
		if w.Prog.Handlers.Reaches(s) != handling || f.Test {
			continue
		}
		for _, n := range f.Nodes {
			if n == nil || n.Kind > ir.NodeDefer {
				continue
			}
			for i := range n.Effects {
				if e := &n.Effects[i]; IsWrite(e) || e.Text != nil {
					do(f, n, e)
				}
			}
		}
	}
}

// StoredValues are the constants that the program stores in what is there already.
func (w *Chains) StoredValues() *store.StoredValues {
	return store.CollectStoredValues(w.Prog.IR, w.From)
}

// To are the ways to a node, the shortest first; none where there are too many.
// Those above a handler (what wraps it) are not listed, but guard as well.
func (w *Chains) To(f *ir.Func, n *ir.Node) []Way {
	var out []Way
	work := [][]Level{{{f, n}}}
	seen := map[string]bool{}
	for len(work) > 0 {
		path := work[0]
		work = work[1:]
		top := path[0].Func
		if h, ok := w.Prog.Handlers.Takes(top.Symbol); ok {
			if len(out) == maxWays {
				return nil
			}
			out = append(out, Way{h, path, w.From})
			continue
		}
		if len(path) == maxWayDepth || len(work) > 8*maxWays {
			return nil
		}
		for _, c := range w.Callers(top) {
			next := append([]Level{c}, path...)
			if key := near(next); !OnPath(path, c.Func) && sameTree(path, c.Func) && !seen[key] && takes(c.Node, path[0]) {
				seen[key] = true
				work = append(work, next)
			}
		}
	}
	return out
}

// nearLevels are the calls next to the effect by which ways to it differ: of those
// that share them, one from each function is enough.
const nearLevels = 4

func near(path []Level) string {
	key := path[0].Func.Symbol
	for _, l := range path[max(len(path)-nearLevels, 0):] {
		key += "|" + l.Func.Symbol + "#" + strconv.Itoa(l.Node.ID)
	}
	return key
}

// sameTree: one service of a repository is not called by another's code.
func sameTree(path []Level, f *ir.Func) bool {
	tree := internalTree(f.Package)
	return !slices.ContainsFunc(path, func(l Level) bool { return apart(tree, internalTree(l.Func.Package)) })
}

func OnPath(path []Level, f *ir.Func) bool {
	return slices.ContainsFunc(path, func(l Level) bool { return l.Func == f })
}

// Callers are the calls by which a handler reaches a function. A literal that is
// made while a delivery is handled is called where it is made, whatever it is handed
// to.
func (w *Chains) Callers(f *ir.Func) []Level {
	var out []Level
	helpers := map[string]bool{}
	if parent := w.Prog.IR.Funcs[f.Parent]; parent != nil {
		for _, n := range parent.Nodes {
			if n == nil || n.Kind > ir.NodeDefer || !Gives(n, f.Symbol) {
				continue
			}
			if w.Prog.Handlers.Reaches(f.Parent) {
				out = append(out, Level{parent, n})
			}
			for _, g := range w.From.Runs(parent, n) {
				helpers[g] = true
			}
		}
		if len(out) > 0 {
			return out
		}
	}
	for _, c := range w.From.Callers(f) {
		if w.Prog.Handlers.Reaches(c.Func.Symbol) && !w.lent(c.Func, helpers) {
			out = append(out, Level(c))
		}
	}
	return out
}

// lent: a helper runs the literal that it is given for whom it is given by, who
// handles no delivery. One that takes the deliveries itself runs it for these.
func (w *Chains) lent(f *ir.Func, helpers map[string]bool) bool {
	if _, ok := w.Prog.Handlers.Takes(f.Symbol); ok {
		return false
	}
	return helpers[f.Symbol] || f.Parent != "" && helpers[f.Parent]
}

// Gives reports whether a call runs or is given a function literal.
func Gives(n *ir.Node, symbol string) bool {
	is := func(v *ir.Value) bool { return holds(v, symbol, 3) }
	return is(n.Dynamic) || n.Static == symbol || slices.ContainsFunc(n.Args, is) ||
		slices.ContainsFunc(n.Effects, func(e ir.Effect) bool { return is(e.Func) })
}

func holds(v *ir.Value, symbol string, depth int) bool {
	if v == nil || depth == 0 {
		return false
	}
	return (v.Kind == ir.ValueClosure || v.Kind == ir.ValueFunc) && v.Name == symbol ||
		(v.Kind == ir.ValueCell || v.Kind == ir.ValueChoice) && slices.ContainsFunc(v.Of, func(x *ir.Value) bool { return holds(x, symbol, depth-1) })
}

// Redelivered reports whether a delivery of a handler may come a second time: what
// acks it does so after the handler is done.
func Redelivered(h *handlers.Handler) bool {
	switch h.Ack {
	case ir.AckReturn, ir.AckExplicit, ir.AckOffset, ir.AckResponse:
		return h.OnError != ir.Drop
	}
	return false
}

// Below are the functions that a call may run.
func (w *Chains) Below(f *ir.Func, n *ir.Node) []*ir.Func {
	var out []*ir.Func
	add := func(symbols []string) {
		for _, s := range symbols {
			if g := w.Prog.IR.Funcs[s]; g != nil && !g.Test {
				out = append(out, g)
			}
		}
	}
	add(w.From.Runs(f, n))
	for i := range n.Effects {
		if fn := n.Effects[i].Func; fn != nil {
			add(w.Prog.Calls.Wide(fn, f.Symbol))
		}
	}
	for _, a := range n.Args {
		if a != nil && a.Kind == ir.ValueClosure {
			add([]string{a.Name})
		}
	}
	return out
}

// IsWrite: a write that is known for what it does to a table.
func IsWrite(e *ir.Effect) bool {
	return e.Kind == catalog.Write || e.Kind == catalog.OutboxWrite
}

// Site is the call on a way that a finding on a statement points at, which the
// function at a level makes: that of a store's method, or where the handler's own code
// makes the statement, the statement.
func (w *Way) Site(level int) Level {
	at := level - 1
	for at > 0 && (w.Path[at].Node.Pos.Line == 0 || w.wraps(at, level)) { // a wrapper that the compiler makes
		at--
	}
	for at > 0 && kin(w.Path[at].Func, w.Path[level].Func) && w.Path[level].Func.Stores() { // a store's own helper
		at--
	}
	if at < 0 || kin(w.Path[at].Func, w.Path[level].Func) {
		return w.Path[w.Literal(level)]
	}
	return w.Path[at]
}

// wraps: a store on top of a general one makes the call.
func (w *Way) wraps(at, level int) bool {
	f := w.Path[at].Func
	return f.Package != w.Path[level].Func.Package && f.Stores() && w.Path[level].Func.Stores()
}

// kin: two functions, or methods of one type, of a package.
func kin(f, g *ir.Func) bool {
	return f.Package == g.Package && f.Receiver() == g.Receiver()
}

package paths

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/catalog"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/summary"
)

// HandsOver is a rule that wants to know when a path leaves work to others in the
// process.
type HandsOver interface {
	// Sent: a value goes into a channel.
	Sent(p *Path, f *ir.Func, n *ir.Node)
	// Spawned: a goroutine is started that has effects of these kinds. The path is
	// that of the goroutine too.
	Spawned(p *Path, f *ir.Func, n *ir.Node, kinds ir.Kinds)
	// Took: the next delivery is taken from a channel.
	Took(p *Path, f *ir.Func)
	// Waited: the path waits for another goroutine.
	Waited(p *Path)
	// Called: a function is called that somebody gives, and whose work is not known.
	Called(p *Path, f *ir.Func, n *ir.Node, failed bool)
}

// Replying is a rule that wants to know what a request is answered with.
type Replying interface {
	Replied(p *Path, f *ir.Func, n *ir.Node)
}

func (w *Walker) replied(fr *activation, states []*State, n *ir.Node) []*State {
	if r, ok := w.base.(Replying); ok && n.Response != ir.NoResponse {
		for _, s := range states {
			r.Replied(w.path(fr, s, n, nil), fr.f, n)
		}
	}
	return states
}

// Entering is a rule that wants to know with what a handler that a library calls
// begins.
type Entering interface {
	Entered(p *Path, f *ir.Func)
}

func (w *Walker) entered(f *ir.Func, s *State) {
	if r, ok := w.base.(Entering); ok {
		n := &ir.Node{Pos: f.Pos, Text: f.Name}
		r.Entered(w.path(&activation{f: f, root: true}, s, n, nil), f)
	}
}

func (w *Walker) sent(fr *activation, s *State, n *ir.Node) {
	r, ok := w.base.(HandsOver)
	if !ok {
		return
	}
	if n.Delivery {
		r.Took(w.path(fr, s, n, nil), fr.f)
	} else if len(n.Consumed) > 0 {
		r.Waited(w.path(fr, s, n, nil))
	}
	if len(n.ArgLineage) > 0 && slices.ContainsFunc(n.Args, isSharedChannel) && !slices.ContainsFunc(n.Args, w.Prog.Summary.ChannelHasNoEffect) {
		p := w.path(fr, s, n, nil)
		p.now.owner = 1 // what waits in the channel waits here
		r.Sent(p, fr.f, n)
	}
}

// isSharedChannel reports whether v is a channel stored in a field or variable,
// which outlives the call.
func isSharedChannel(v *ir.Value) bool { return summary.ChannelKey(v) != "" }

func (w *Walker) spawned(fr *activation, s *State, n *ir.Node) {
	r, ok := w.base.(HandsOver)
	if !ok {
		return
	}
	kinds := ir.Kinds(0)
	for _, t := range w.targets(fr, s, n) {
		if t.f != nil {
			kinds |= w.Prog.Summary.Reach(t.f.Symbol)
		}
	}
	r.Spawned(w.path(fr, s, n, nil), fr.f, n, kinds)
}

func (w *Walker) waited(fr *activation, s *State, n *ir.Node) {
	r, ok := w.base.(HandsOver)
	switch {
	case !ok:
	case n.Delivery:
		r.Took(w.path(fr, s, n, nil), fr.f)
	default:
		r.Waited(w.path(fr, s, n, nil))
	}
}

// handed tells the rule of a call that may wait.
func (w *Walker) handed(fr *activation, s *State, n *ir.Node) {
	if r, ok := w.base.(HandsOver); ok && strings.HasSuffix(n.Text, ".Wait") {
		r.Waited(w.path(fr, s, n, nil))
	}
}

// entrusts reports whether a call leaves work to a function that somebody gives, for a
// rule that wants to know.
func (w *Walker) entrusts(fr *activation, n *ir.Node) bool {
	_, ok := w.base.(HandsOver)
	return ok && len(n.ArgLineage) > 0 && IsHandlerCallback(w.Prog, fr.f, n)
}

// entrusted tells the rule of such a call, as it succeeds and as it fails.
func (w *Walker) entrusted(fr *activation, s *State, n *ir.Node) []*State {
	r, _ := w.base.(HandsOver)
	states := []*State{s}
	if n.ErrResult {
		states = w.splitOnError(fr, s, n)
	}
	for i, s := range states {
		r.Called(w.path(fr, s, n, nil), fr.f, n, i > 0)
	}
	return states
}

// Stores is a rule that wants to know what is done to stores that are not the
// database: Node.Keyed says what.
type Stores interface {
	Keyed(p *Path, ev Event)
	// Missed is the same where the call returned an error: that a key is not there
	// may be one.
	Missed(p *Path, ev Event)
}

// Visitor is a rule that looks at the calls of some functions, whatever they do:
// before a call, and after it on each way that it goes on.
type Visitor interface {
	Visits(f *ir.Func) bool
	Before(p *Path, n *ir.Node)
	After(p *Path, n *ir.Node)
}

// Ignorer is a rule to which what some functions do is nothing.
type Ignorer interface{ Ignores(f *ir.Func) bool }

// relevant reports whether f may have an effect that the rule observes.
func (w *Walker) relevant(f *ir.Func) bool {
	if r, ok := w.base.(Ignorer); ok && r.Ignores(f) {
		return false
	}
	if w.Prog.Summary.IsRelevant(f.Symbol) {
		return true
	}
	return w.stores != nil && w.Prog.Summary.Reach(f.Symbol).Has(ir.AccessesKeys) || w.visitor != nil && w.visitor.Visits(f)
}

func (w *Walker) keyed(fr *activation, s *State, n *ir.Node) []*State {
	if w.stores == nil || n.KeyAccess == nil {
		return []*State{s}
	}
	states := w.splitOnError(fr, s, n)
	ev := Event{Node: n, Func: fr.f, Tx: InPool, Async: fr.async, Certain: true}
	w.stores.Keyed(w.path(fr, states[0], n, nil), ev)
	if len(states) > 1 {
		w.stores.Missed(w.path(fr, states[1], n, nil), ev)
	}
	return states
}

func (w *Walker) before(fr *activation, s *State, n *ir.Node) {
	if w.visitor != nil && w.visitor.Visits(fr.f) {
		w.visitor.Before(w.path(fr, s, n, nil), n)
	}
}

func (w *Walker) after(fr *activation, states []*State, n *ir.Node) []*State {
	if w.visitor != nil && w.visitor.Visits(fr.f) {
		for _, s := range states {
			w.visitor.After(w.path(fr, s, n, nil), n)
		}
	}
	return states
}

// WalkFunc walks one function as a root and returns the candidates found so far.
// Captured variables are inferred from their types.
func (w *Walker) WalkFunc(symbol string) []Candidate {
	f := w.Prog.IR.Funcs[symbol]
	if f == nil {
		return nil
	}
	free := make([]value, len(f.Free))
	for i := range f.Free {
		if f.Free[i].Class == catalog.Pool {
			free[i] = value{kind: pool}
		}
	}
	w.rootWith(f, free)
	return w.sortedCandidates()
}

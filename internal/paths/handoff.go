package paths

import (
	"slices"
	"strings"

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

func (w *Walker) replied(fr *frame, states []*State, n *ir.Node) []*State {
	if r, ok := w.base.(Replying); ok && n.Reply != ir.NoReply {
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
		r.Entered(w.path(&frame{f: f, root: true}, s, n, nil), f)
	}
}

func (w *Walker) sent(fr *frame, s *State, n *ir.Node) {
	r, ok := w.base.(HandsOver)
	if !ok {
		return
	}
	if n.Delivery {
		r.Took(w.path(fr, s, n, nil), fr.f)
	} else if len(n.Taken) > 0 {
		r.Waited(w.path(fr, s, n, nil))
	}
	if len(n.From) > 0 && slices.ContainsFunc(n.Args, kept) && !slices.ContainsFunc(n.Args, w.Prog.Summary.Shown) {
		p := w.path(fr, s, n, nil)
		p.now.owner = 1 // what waits in the channel waits here
		r.Sent(p, fr.f, n)
	}
}

// kept: the channel is a field or variable. One that is made for a caller is gone with
// the caller.
func kept(v *ir.Value) bool { return summary.ChannelKey(v) != "" }

func (w *Walker) spawned(fr *frame, s *State, n *ir.Node) {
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

func (w *Walker) waited(fr *frame, s *State, n *ir.Node) {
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
func (w *Walker) handed(fr *frame, s *State, n *ir.Node) {
	if r, ok := w.base.(HandsOver); ok && strings.HasSuffix(n.Text, ".Wait") {
		r.Waited(w.path(fr, s, n, nil))
	}
}

// entrusts reports whether a call leaves work to a function that somebody gives, for a
// rule that wants to know.
func (w *Walker) entrusts(fr *frame, n *ir.Node) bool {
	_, ok := w.base.(HandsOver)
	return ok && len(n.From) > 0 && Entrusts(w.Prog, fr.f, n)
}

// entrusted tells the rule of such a call, as it succeeds and as it fails.
func (w *Walker) entrusted(fr *frame, s *State, n *ir.Node) []*State {
	r, _ := w.base.(HandsOver)
	states := []*State{s}
	if n.ErrResult {
		states = w.both(fr, s, n)
	}
	for i, s := range states {
		r.Called(w.path(fr, s, n, nil), fr.f, n, i > 0)
	}
	return states
}

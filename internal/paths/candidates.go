package paths

import (
	"slices"
	"sort"
	"time"

	"github.com/deliverylint/deliverylint/internal/ir"
)

type candidateKey struct {
	category string
	site     *ir.Node
}

// WalkAll walks every function that may have an effect and returns the candidates
// in source order.
func (w *Walker) WalkAll() []Candidate {
	for _, closures := range []bool{false, true} {
		for _, s := range w.Prog.IR.Order {
			f := w.Prog.IR.Funcs[s]
			if !w.Prog.Summary.IsRelevant(s) || f.Test || (f.Parent != "") != closures || w.visited[s] && closures {
				continue
			}
			t0 := time.Now()
			w.root(f)
			if Debug && time.Since(t0) > 3*time.Second {
				println(f.Symbol, time.Since(t0).String())
				w.DebugTop()
			}
		}
	}
	return w.sortedCandidates()
}

// sortedCandidates returns the candidates in source order.
func (w *Walker) sortedCandidates() []Candidate {
	out := make([]Candidate, 0, len(w.order))
	for _, k := range w.order {
		out = append(out, w.candidates[k])
	}
	sort.SliceStable(out, func(i, j int) bool { return lessCandidate(&out[i], &out[j]) })
	return out
}

// Innermost drops candidates whose call path contains another candidate for the
// same library call, since fixing the inner one fixes both. It also drops a publish
// followed by a write if all has a candidate in which a caller wrote the same
// entity before that publish.
func Innermost(stories, all []Candidate) []Candidate {
	stories = slices.DeleteFunc(slices.Clone(stories), func(s Candidate) bool {
		return s.AtFirst && slices.ContainsFunc(all, s.recordsOutcomeOf)
	})
	told := sitesByLeaf{}
	for i := range stories {
		told.add(&stories[i])
	}
	return slices.DeleteFunc(stories, func(s Candidate) bool {
		return slices.ContainsFunc(s.Site().Path[s.Depth()+1:], func(l Frame) bool { return told[s.leaf()][l.Node] })
	})
}

// recordsOutcomeOf reports whether the write in s only records the outcome of its
// publish, because o pairs the same publish with a caller's earlier write to the
// same entity.
func (s *Candidate) recordsOutcomeOf(o Candidate) bool {
	here := s.ReportedFrame().Node
	if o.AtFirst || o.leaf() != s.leaf() || o.ReportedFrame().Node == here {
		return false
	}
	if !slices.ContainsFunc(o.Site().Path, func(l Frame) bool { return l.Node == here }) {
		return false
	}
	a, b := o.Other().Effect, s.Other().Effect
	if a == nil || b == nil {
		return false
	}
	names := a.TableNames()
	return slices.ContainsFunc(b.TableNames(), func(n string) bool { return slices.Contains(names, n) })
}

// leaf returns the library call that the site leads to.
func (s *Candidate) leaf() *ir.Node { return s.Site().Leaf() }

// sitesByLeaf groups reported calls by the library call that they lead to.
type sitesByLeaf map[*ir.Node]map[*ir.Node]bool

func (c sitesByLeaf) add(s *Candidate) {
	deep := s.leaf()
	if c[deep] == nil {
		c[deep] = map[*ir.Node]bool{}
	}
	c[deep][s.ReportedFrame().Node] = true
}

func lessCandidate(a, b *Candidate) bool {
	x, y := a.ReportedFrame().Node.Pos, b.ReportedFrame().Node.Pos
	if x.File != y.File {
		return x.File < y.File
	}
	if x.Line != y.Line {
		return x.Line < y.Line
	}
	if x.Col != y.Col {
		return x.Col < y.Col
	}
	return a.Category < b.Category
}

// report records a candidate, keeping the preferred one for each category and site.
func (w *Walker) report(fr *activation, category string, first, second Witness, atFirst bool, bits Bits) {
	s := Candidate{Func: fr.f, Category: category, First: first, Second: second, AtFirst: atFirst, Bits: bits}
	if s.Site().Node() == nil || s.Other().Node() == nil {
		return
	}
	if !atFirst {
		fr.markReported(s.Site())
	}
	k := candidateKey{category: category, site: s.ReportedFrame().Node}
	old, ok := w.candidates[k]
	if !ok {
		w.order = append(w.order, k)
	} else if !w.prefer(&s, &old) {
		return
	}
	w.candidates[k] = s
}

// Ranking is a rule that would rather tell one story of a place than another.
type Ranking interface{ Rank(s *Candidate) int }

// prefer reports whether s should replace old at the same site: it ranks higher, or
// ranks equally and has shorter call paths.
func (w *Walker) prefer(s, old *Candidate) bool {
	if r, ok := w.base.(Ranking); ok {
		if now, was := r.Rank(s), r.Rank(old); now != was {
			return now > was
		}
	}
	return len(s.First.Path)+len(s.Second.Path) < len(old.First.Path)+len(old.Second.Path)
}

// MaySucceedWith reports whether the root function symbol may return without an
// error with every bit of all and no bit of none set. If plain is set, paths
// through an error branch are ignored.
func (w *Walker) MaySucceedWith(symbol string, all, none Bits, plain bool) bool {
	for _, e := range w.roots[symbol] {
		if e.err != ir.Yes && !(plain && e.failed) && !e.expected && e.state.Local&all == all && e.state.Local&none == 0 {
			return true
		}
	}
	return false
}

// MayFailWith reports whether the root function symbol may return an error with
// every bit of all set. Any return counts if it has no error result.
func (w *Walker) MayFailWith(symbol string, all Bits) bool {
	f := w.Prog.IR.Funcs[symbol]
	return slices.ContainsFunc(w.roots[symbol], func(e exit) bool {
		return e.state.Local&all == all && (e.err == ir.Yes || f != nil && f.ErrResult < 0)
	})
}

// MayReturnWith reports whether the root function symbol may return with any of the
// given bits set.
func (w *Walker) MayReturnWith(symbol string, any Bits) bool {
	for _, e := range w.roots[symbol] {
		if e.state.Local&any != 0 {
			return true
		}
	}
	return false
}

package recovery

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/program/outcome"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// Repeating returns a reason if the publish at the end of path is made only for the rows of a scan, and
// such a row stays selected until the publish has succeeded. The next scan then repeats the work. The
// reason is not safe, since the code may skip the publish when it finds its earlier writes.
func (p *Index) Repeating(path []paths.Frame) verdict.Reason {
	first := path[0]
	above := p.soleCallers(first.Func)
	for _, r := range p.candidates().values {
		if !r.publishes || !r.marks || !slices.Contains(above, r.Func) {
			continue
		}
		for _, send := range r.Deliveries() {
			if slices.Contains(send.Path, first) && p.StepsOf(r).staysSelected(send) {
				return verdict.PollerUnresolved.With(r.Table.Name).At(r.Func.Pos.Start())
			}
		}
	}
	return verdict.Reason{}
}

// soleCallers returns f and the chain of functions above it that are each the only caller.
func (p *Index) soleCallers(f *ir.Func) []*ir.Func {
	return slices.Collect(cfg.Reachable(func(g *ir.Func) []*ir.Func {
		if callers := p.graph().Callers[g]; len(callers) == 1 {
			return []*ir.Func{callers[0].Func}
		}
		return nil
	}, f))
}

// staysSelected reports whether the scan finds a row again unless send has succeeded for it.
func (s *Steps) staysSelected(send Query) bool {
	read := s.Reads[0]
	switch {
	case !read.Many, ComparesKey(read), servesRequest(read.Path): // it loads given rows
		return false
	case !Precedes(read.Query, send), isDetached(send.Path), !s.index.usesRows(send.Path[0], read):
		return false
	}
	isCompleted := false
	for _, mark := range s.Marks() {
		switch t := s.Transition(read, mark); {
		case t == StillSelected:
		case leadsTo(mark.Query, send), mark.Is(read):
			return false
		case !Precedes(send, mark.Query): // it is on another branch
		case s.afterFailure(send, mark) != outcome.Never:
			return false
		case t != Undetermined:
			isCompleted = true
		}
	}
	return isCompleted
}

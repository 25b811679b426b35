package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/cfg"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// This file looks for the ordering guard of an entity in memory:
//
//	if old, ok := latest[e.ID]; ok && e.Seq <= old.Seq { return }
//
// Value flow does not tell a map's entry from other memory, so no such guard is proven. Any earlier test
// counts, unless it is known to be about something else.

// MemoryGuard returns a reason if a test may keep a late message from the write w, which is in the
// last function of chain.
func (fd *Finder) MemoryGuard(chain *paths.Chain, w *ir.MemoryWrite) verdict.Reason {
	if chain.Handler.Guarded {
		return verdict.DeclaredGuard.Reason()
	}
	for _, path := range fd.withMiddleware(chain) {
		at := path[len(path)-1]
		g, goal := cfg.GraphOf(at.Func), w.Block
		if at != chain.Path[len(chain.Path)-1] {
			goal = g.BlockOf(at.Node)
		}
		for i := range at.Func.Blocks {
			if b := &at.Func.Blocks[i]; b.If != nil && i != goal && g.Follows(i, goal) {
				for _, t := range fd.TestsOf(at.Func, cfg.Decision{Block: b, Index: i, Side: g.RequiredSide(i, goal)}) {
					if fd.mayTestEntity(t.PathFrom(path), t, chain, w) {
						return verdict.PossibleGuard.With("in " + t.Func.Name).At(t.Pos.Start())
					}
				}
			}
		}
	}
	return fd.UnseenGuard(chain.Path)
}

// mayTestEntity reports whether t, in the last function of path, may depend on what w, at the end of
// chain, replaces.
func (fd *Finder) mayTestEntity(path []ir.Call, t Test, chain *paths.Chain, w *ir.MemoryWrite) bool {
	if t.From == nil || t.TestsError() || fd.Delegates(t) { // the tests of a helper are listed too
		return false
	}
	isByMessage := t.LookupKey != nil && fd.tracer.At(path, t.LookupKey).IsOnlyMessage()
	if t.OfEntity || isByMessage && t.Kind != ir.TestsState && t.Order == nil && !t.ComparesTimes {
		// It asks whether an entry exists. Under the key of the entity, that may keep w from replacing the
		// entry or reviving a closed one. Under another key, it is a duplicate check.
		isOfEntity := t.OfEntity || w.Key == nil || !fd.differ(operand{path, t.LookupKey}, operand{chain.Path, w.Key})
		mayRequireAbsence := t.Side >= 0 && (t.Found == ir.SideEither || !cfg.MayBeFoundSide(t.Predicate, t.Side))
		return isOfEntity && mayRequireAbsence
	}
	if t.Order != nil || t.ComparesTimes || t.LookupKey != nil || !fd.tracer.At(path, t.From).IsOnlyMessage() {
		return true
	}
	// What an entity holds has come from a message too, so its map or its type must tell the two apart.
	for level, at := range path {
		tested := operand{path, t.From}
		for _, input := range slices.Concat(fd.inputsOf(tested, level).Refs, fd.localsOf(tested, level).Refs) {
			isEntry := w.Map != "" && slices.Contains(strings.Split(input.Field, "."), lastElement(w.Map))
			isParam := w.Map == "" && input.Kind == ir.RefParam && at.Func.Params[input.Index].Type == w.Owner
			if isEntry || isParam {
				return true
			}
		}
	}
	return false
}

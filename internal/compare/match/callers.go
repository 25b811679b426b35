package match

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file tells a new caller of faulty code from one that was moved or renamed.

// Origins returns the indices of all the old findings that the new finding i stands for.
func (p Pairing) Origins(i int) (origins []int) {
	for j, o := range p.Old {
		if o.IsFinding() && (j == p.Origin(i) || o.Other == p.Now[i] || o.Twin == p.Now[i]) {
			origins = append(origins, j)
		}
	}
	return origins
}

// NewEntryPoints returns those of f, the new site i, that depend on its fault for the first time. That
// site must have an origin, and old must hold the findings of the first old sites. isTouched reports whether
// the change has edited the calls of an entry point.
func (p Pairing) NewEntryPoints(i int, f *finding.Finding, old []finding.Finding, isTouched func(finding.EntryPoint) bool) []finding.EntryPoint {
	var former []finding.EntryPoint
	for _, j := range p.Origins(i) {
		former = finding.JoinEntryPoints(former, old[j].EntryPoints)
	}
	hadDispatch := slices.ContainsFunc(former, func(e finding.EntryPoint) bool { return e.IsBelow })
	work := p.Now[i].Footprint.Work
	added := Additions(former, f.EntryPoints, func(e finding.EntryPoint) string { return e.Name }, isTouched)
	return slices.DeleteFunc(added, func(e finding.EntryPoint) bool {
		isClosure := ir.DeclaredName(e.Name) != e.Name // the inventory cannot tell it from its neighbors
		switch {
		case e.IsBelow && !hadDispatch: // a switch has become a table of handlers
			return true
		case !e.IsBelow && !isClosure && p.Work.Old.Has(e.Name) && p.Work.Old.does(e.Name, work): // it had its own copy of the code
			return true
		}
		return slices.ContainsFunc(former, func(o finding.EntryPoint) bool { return p.Work.handOver(o.Name, e.Name) })
	})
}

// handOver reports whether all the work of the function to has come from the function from, as when that is split.
func (inv Inventories) handOver(from, to string) bool {
	work := inv.Now[to]
	return inv.Old.does(from, work) && !inv.Now.does(from, work)
}

// Additions returns the elements of now that stand for none of old. Elements are paired by their names,
// which need not be unique. Each old one that remains then counts as renamed, and takes any new one.
// The elements that the change has not touched are paired first.
func Additions[T any](old, now []T, name func(T) string, isTouched func(T) bool) []T {
	unpaired := map[string]int{}
	for _, o := range old {
		unpaired[name(o)]++
	}
	now = slices.Clone(now)
	slices.SortStableFunc(now, func(a, b T) int { return ir.Btoi(isTouched(a)) - ir.Btoi(isTouched(b)) })
	var unnamed []T
	for _, n := range now {
		if unpaired[name(n)]--; unpaired[name(n)] < 0 {
			unnamed = append(unnamed, n)
		}
	}
	renamed := len(old) - (len(now) - len(unnamed))
	return unnamed[min(renamed, len(unnamed)):]
}

// Package analyzed holds the results of a revision for a comparison to judge. They are plain data.
// What depends on the settings or on loading reaches the comparison as callbacks, in repair.Change and compare.Comparison.
package analyzed

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/compare/protection"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A Tree is the analyzed code of the work tree or of a commit.
type Tree struct {
	Findings []finding.Finding
	// Superseded holds the findings of shared modules that their services have replaced.
	Superseded []finding.Finding
	Sites      []verdict.Result
	Inventory  match.Inventory
	Facts
}

// Facts holds what only a comparison needs to know of a tree.
type Facts struct {
	Flows []protection.Flow
	// Functions describes the declared functions of the target packages, named as by [match.Function].
	Functions map[string]Function
	// Bodies holds the lines of those functions, and Broken those of the ones that could not be read, by file.
	Bodies, Broken map[string][]changes.Place
	// Cuts lists the functions in which findings may be missing.
	Cuts []Cut
}

// A Cut is a function, named as by [match.Function], in which a rule has reached a limit.
type Cut struct{ Rule, Function string }

// A Function describes a function together with its closures.
type Function struct {
	Name string
	Pos  token.Position
	// IsHandled reports whether it may run for a message, and IsLive whether a program may run it.
	IsHandler, IsHandled, IsLive bool
	// UsesServers reports whether it may reach a database or a broker.
	UsesServers bool
	// AutoAckedBy lists the packages that have a library acknowledge for one of its handlers, before the work.
	AutoAckedBy []string
	// ManualConsumers counts its handlers that must acknowledge by a call.
	ManualConsumers int
}

// A Commit is a tree that the work tree is compared with.
type Commit struct {
	*changes.Revision
	*Tree
}

// ComparableSites returns a site for each finding, in their order, followed by the other sites.
func (t *Tree) ComparableSites() []verdict.Result {
	type key struct {
		rule string
		pos  token.Position
	}
	unreported := map[key]verdict.Result{}
	for _, s := range t.Sites {
		unreported[key{s.Rule, s.Site}] = s
	}
	var list []verdict.Result
	for _, f := range t.Findings {
		s, ok := unreported[key{f.Rule, f.Pos}]
		if !ok { // a faulty comment, which is known by its text
			s = verdict.Result{Rule: f.Rule, Site: f.Pos, Package: f.Package, Function: f.Function, Callee: f.Callee}
			s.Footprint = verdict.Footprint{Effects: []string{f.Callee}, Entries: []string{match.Function(f.Package, f.Function)}}
			s.Footprint.Operations = []verdict.Operation{{Object: f.Callee}}
		}
		s.Verdict, s.Category, s.Suppressed = verdict.Unsafe, f.Category, false
		list = append(list, s)
		delete(unreported, key{f.Rule, f.Pos})
	}
	for _, s := range t.Sites {
		if _, ok := unreported[key{s.Rule, s.Site}]; ok {
			s.Suppressed = s.Suppressed || s.Verdict == verdict.Unsafe
			list = append(list, s)
		}
	}
	return list
}

// PairWith pairs the comparable sites of r with those of a later revision.
func (r *Commit) PairWith(now *Tree) match.Pairing {
	list := r.ComparableSites()
	for i, s := range list {
		list[i].Site, list[i].Calls = r.Renumber(s.Site), slicex.Map(s.Calls, r.Renumber)
	}
	return match.Pair(list, now.ComparableSites(), match.Inventories{Old: r.Inventory, Now: now.Inventory})
}

// Renumber returns the present position of pos, a position in r. Its line is 0 if that has changed.
func (r *Commit) Renumber(pos token.Position) token.Position {
	pos.Filename = r.Lines.Rename(pos.Filename)
	pos.Line = r.Lines.Renumber(pos.Filename, pos.Line)
	return pos
}

// Adds reports whether the line of pos is new or changed since r.
func (r *Commit) Adds(pos token.Position) bool {
	return r.Lines.Added(pos.Filename, changes.Place{From: pos.Line, To: pos.Line})
}

// AddsCallFrom reports whether any call of e is new or changed since r.
func (r *Commit) AddsCallFrom(e finding.EntryPoint) bool {
	return slices.ContainsFunc(e.Calls, r.Adds)
}

// AddsCallOf reports whether any call that leads to f is new or changed since r.
func (r *Commit) AddsCallOf(f *finding.Finding) bool {
	return slices.ContainsFunc(f.EntryPoints, r.AddsCallFrom) ||
		slices.ContainsFunc(f.ServiceCalls, func(c finding.ServiceCall) bool { return r.Adds(c.Pos) })
}

// EditsFunctionAt reports whether the function of now around pos has changed since r.
func (r *Commit) EditsFunctionAt(now *Tree, pos token.Position) bool {
	return slices.ContainsFunc(now.Bodies[pos.Filename], func(body changes.Place) bool {
		inner := changes.Place{From: body.From + 1, To: body.To - 1} // Removed includes the neighboring lines
		return body.Has(pos.Line) && (r.Lines.Added(pos.Filename, body) || r.Lines.Removed(pos.Filename, inner))
	})
}

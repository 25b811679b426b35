package runner

import (
	"cmp"
	"go/token"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/repo"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/check/gaps"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// This file merges the results of the jobs that have read one shared module:
//
//	platform/inbox/dedupe.go  // a duplicate check
//	orders/go.mod             // a service that imports it
//	billing/go.mod            // another
//
// The job of each service reads the shared code as its own, and reports the faults that the service can
// reach. Such a fault then stands once, and names its services.
//
// The job of the shared module lacks the handlers, so it knows less. It speaks only for the functions
// that no service of the run has judged. For the same reason, it cannot tell that a comment or a
// baseline entry is no longer needed.

// shares returns [load.Config.Shares] for j. A module that the catalog describes is a patched copy of a library.
func (cfg Config) shares(j job, cat *catalog.Catalog) func(repo.Replacement, string) bool {
	module := j.module(cfg)
	var isShared memo.Map[repo.Replacement, bool]
	return func(r repo.Replacement, importPath string) bool {
		return !cat.Lists(importPath) && memo.Get(&isShared, r, module.Shares)
	}
}

// A sharing says how the code of one job overlaps with that of others.
type sharing struct {
	// Modules holds the roots of the shared modules that the job has read.
	Modules []string
	// Judged holds the lines of their functions that it has reported on, by file.
	Judged map[string][]changes.Place
	// Linked holds the directories of the packages that its own programs contain.
	Linked map[string]bool
}

// newSharing describes a job that has reported on the files for which wanted holds.
func newSharing(res *load.Result, program *engine.Result, wanted func(pkg, file string) bool) sharing {
	s := sharing{Modules: res.Scope.Shared, Judged: map[string][]changes.Place{}, Linked: map[string]bool{}}
	isLive := map[token.Position]bool{} // by the line on which a function starts
	for f := range program.IR.All() {
		if program.IR.Shared[f.Package] && !f.Synthetic && program.IsTarget(f) && wanted(f.Package, f.Pos.File) {
			isLive[token.Position{Filename: f.Pos.File, Line: f.Pos.Line}] = true
		}
	}
	all, _ := functionLines(res)
	for file, bodies := range all {
		for _, lines := range bodies {
			if isLive[token.Position{Filename: file, Line: lines.From}] {
				s.Judged[file] = append(s.Judged[file], lines)
			}
		}
	}
	for _, p := range res.Packages {
		if p.IsOwn() && program.Calls.IsLinked(p.Path) {
			s.Linked[p.Dir] = true
		}
	}
	return s
}

func (s sharing) judges(pos token.Position) bool {
	return slices.ContainsFunc(s.Judged[pos.Filename], func(lines changes.Place) bool { return lines.Has(pos.Line) })
}

func (s sharing) links(pos token.Position) bool { return s.Linked[filepath.Dir(pos.Filename)] }

// A part is the outcome of the job for one module.
type part struct {
	*outcome
	root     string
	settings *settings.Settings
}

// supersedes reports whether p knows more than other about a rule or category at pos.
func (p part) supersedes(other part, name string, pos token.Position) bool {
	switch {
	case other.Sharing.links(pos): // other is a service too
		return false
	case !slices.Contains(p.Sharing.Modules, other.root):
		return false
	case slices.Contains(other.Sharing.Modules, p.root) && !p.Sharing.links(pos): // they would cancel each other
		return false
	}
	return p.Sharing.judges(pos) && (p.settings.Runs(name) || !other.settings.Runs(name))
}

// reports reports whether p has a finding like f.
func (p part) reports(f *finding.Finding) bool {
	return slices.ContainsFunc(p.Findings, func(g finding.Finding) bool { return g.Pos == f.Pos && g.Name() == f.Name() })
}

// mergeParts moves the findings, sites and gaps that stand from the parts to res.
func (res *Result) mergeParts(cfg Config) {
	for _, p := range res.parts {
		isSuperseded := func(name string, pos token.Position) bool {
			return slices.ContainsFunc(res.parts, func(user part) bool { return user.supersedes(p, name, pos) })
		}
		isTurnedOff := cfg.turnedOffByOwner(p)
		for _, f := range p.Findings {
			// Only the module's own job offers a fix, so its finding stays if a service has it too.
			confirms := func(user part) bool { return user.supersedes(p, f.Name(), f.Pos) && user.reports(&f) }
			switch {
			case isTurnedOff(f.Name(), f.Pos):
			case f.Rule == finding.DirectiveRule, !isSuperseded(f.Name(), f.Pos):
				res.Findings = append(res.Findings, res.withOwnService(p, f))
			case len(f.Fixes) > 0 && slices.ContainsFunc(res.parts, confirms):
				res.Findings = append(res.Findings, f)
			default:
				res.superseded = append(res.superseded, f)
			}
		}
		for _, c := range p.SiteComments { // dropSharedComplaints spares those that a service needs
			stands := func(s verdict.Result) bool { return !isSuperseded(s.Rule, s.Site) }
			if len(c.Sites) > 0 && !slices.ContainsFunc(c.Sites, stands) {
				res.Findings = append(res.Findings, c.Complaint)
			}
		}
		for _, s := range p.Sites {
			if !isSuperseded(s.Rule, s.Site) {
				s.Suppressed = s.Suppressed || s.Verdict != verdict.Safe && isTurnedOff(s.Rule+"/"+s.Category, s.Site)
				res.Sites = append(res.Sites, s)
			}
		}
		for _, g := range p.Gaps {
			isOpen := func(pos token.Position) bool { return !isSuperseded("", pos) }
			isSame := func(other gaps.Gap) bool { return other.Pos == g.Pos && other.Message == g.Message }
			if (isOpen(g.Pos) || slices.ContainsFunc(g.Sites, isOpen)) && !slices.ContainsFunc(res.Gaps, isSame) {
				res.Gaps = append(res.Gaps, g)
			}
		}
	}
	res.parts = nil
}

// withOwnService names the module of p among the services of f, if its own programs share the code with others.
func (res *Result) withOwnService(p part, f finding.Finding) finding.Finding {
	hasItToo := func(other part) bool { return slices.Contains(other.Sharing.Modules, p.root) && other.reports(&f) }
	if f.ServiceCalls == nil && f.Rule != finding.DirectiveRule && p.Sharing.links(f.Pos) && slices.ContainsFunc(res.parts, hasItToo) {
		f.ServiceCalls = []finding.ServiceCall{{Service: serviceName(ModulePath(p.root)), Pos: f.Pos}}
	}
	return f
}

// turnedOffByOwner returns a function that reports whether pos is in a shared module of p whose own
// settings file turns off a rule or category there. Like a comment, that holds for all services.
func (cfg Config) turnedOffByOwner(p part) func(name string, pos token.Position) bool {
	owners := map[string]*settings.Settings{}
	for _, root := range p.Sharing.Modules {
		if filepath.Dir(cfg.SettingsPath(root)) == root {
			owners[root], _ = cfg.settingsIn(root) // its own job reports invalid settings
		}
	}
	modules := append(slices.Clip(p.Sharing.Modules), p.root)
	return func(name string, pos token.Position) bool {
		root := repo.Holder(modules, pos.Filename)
		set := owners[root]
		if set == nil {
			return false
		}
		rule, category, _ := strings.Cut(name, "/")
		isOffHere := set.Excludes(pos.Filename, root) || set.Disables(&finding.Finding{Rule: rule, Category: category, Pos: pos})
		return isOffHere || p.settings.Selects(name) && !set.Selects(name)
	}
}

// dedupAcrossServices is [finding.Dedup] for the findings of all jobs. Each names the services and the
// other callers that any job has found for it.
func dedupAcrossServices(list []finding.Finding) (merged []finding.Finding) {
	type key struct {
		pos  token.Position
		name string
	}
	finding.Sort(list)
	for _, alike := range slicex.Group(list, func(f finding.Finding) key { return key{f.Pos, f.Name()} }) {
		withFix := slices.IndexFunc(alike, func(f finding.Finding) bool { return len(f.Fixes) > 0 })
		f := alike[max(withFix, 0)]
		f.ServiceCalls = nil
		f.ShareStatements(deciders(alike))
		f.Doubt = slices.MinFunc(deciders(alike), func(a, b finding.Finding) int { return cmp.Compare(a.Doubt.Withheld, b.Doubt.Withheld) }).Doubt
		for _, other := range alike {
			f.ServiceCalls = append(f.ServiceCalls, other.ServiceCalls...)
			f.EntryPoints = finding.JoinEntryPoints(f.EntryPoints, other.EntryPoints)
			for _, caller := range other.Callers {
				if !slices.ContainsFunc(f.Flow, func(s finding.Step) bool { return s.Pos == caller.Pos }) {
					f.Flow = append(slices.Clip(f.Flow), caller)
				}
			}
		}
		f.Message += f.AffectsClause()
		merged = append(merged, f)
	}
	return merged
}

// deciders returns those of the findings for one fault whose jobs keep it in the report. The finding
// of a shared module's own job stays only as long as a service has it too.
func deciders(alike []finding.Finding) []finding.Finding {
	isOfService := func(f finding.Finding) bool { return len(f.ServiceCalls) > 0 }
	if !slices.ContainsFunc(alike, isOfService) {
		return alike
	}
	return slices.DeleteFunc(slices.Clone(alike), func(f finding.Finding) bool { return !isOfService(f) })
}

// precedence ranks the results that several jobs have for one site. The highest stands for all.
func precedence(r verdict.Result) int {
	switch {
	case r.Verdict == verdict.Unsafe && !r.Suppressed: // it has a finding
		return 3
	case r.Verdict == verdict.Unsafe:
		return 2
	case r.Verdict == verdict.Unknown: // it must be safe for every service
		return 1
	}
	return 0
}

// ForBaseline returns the findings that a baseline lists. They include those that only a run in a
// shared module reports, so that one baseline serves every directory.
func (res *Result) ForBaseline() []finding.Finding {
	list := slices.Clone(res.Findings)
	for _, f := range res.superseded {
		if !slices.ContainsFunc(list, func(g finding.Finding) bool { return g.Fingerprint == f.Fingerprint }) {
			list = append(list, f)
		}
	}
	return list
}

// dropSharedComplaints removes the findings about idle comments that a service needs, or may need.
func (res *Result) dropSharedComplaints() {
	res.Findings = slices.DeleteFunc(res.Findings, func(f finding.Finding) bool {
		return f.IsIdleComment && (slices.Contains(res.usedComments, f.Pos) || !res.coversUsers(res.moduleDirOf(f.Package)))
	})
}

// coversUsers reports whether the run has read each module that shares the one at root.
func (res *Result) coversUsers(root string) bool { return len(res.unreadUsers(root)) == 0 }

// unreadUsers returns the modules that share the one at root, and that the run has not read.
func (res *Result) unreadUsers(root string) []string {
	if root == "" || res.repository == nil {
		return nil
	}
	return slices.DeleteFunc(res.repository.Users(root), func(user string) bool {
		return slices.ContainsFunc(res.covered, func(c coverage) bool { return c.Roots[user] })
	})
}

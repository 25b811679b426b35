package runner

import (
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/settings"
)

// suppress applies ignore comments and settings to the results of a job, and adds
// findings for invalid comments. An unused comment is reported only if the whole
// module was analyzed and its package has no errors.
func (a *Analysis) suppress(s *settings.Settings, j job, res *load.Result, program *engine.Result, failed []load.Error) {
	a.addServiceCalls(res, program)
	ignores := finding.NewIgnores(settings.Names(analyzers.All()))
	files := map[string]*load.Package{}
	for _, p := range res.Packages {
		if !p.IsReported() {
			continue
		}
		ignores.Read(res.Fset, p.Path, p.Files)
		for _, f := range p.Files {
			files[res.Fset.Position(f.Package).Filename] = p
		}
	}
	excluded := func(file string) bool { return files[file] != nil && s.Excludes(file, files[file].ModuleDir) }
	a.Sites = slices.DeleteFunc(a.Sites, func(r verdict.Result) bool { return excluded(r.Site.Filename) })
	type place struct {
		pos  token.Position
		rule string
	}
	reported := map[place]finding.Finding{}
	for _, f := range a.Findings {
		reported[place{f.Pos, f.Rule}] = f
	}
	found := ignores.Filter(a.Findings)
	broken := brokenPackages(slices.Concat(res.Errors, failed))
	complete := j.whole && len(a.Errors) == 0 && len(a.Unfinished) == 0
	isSure := func(name, file string) bool {
		p := files[file]
		hasNoErrors := p != nil && !broken[p.Path] && len(p.Broken) == 0
		return complete && s.Whole(name) && hasNoErrors && !p.Shared // another service may need the comment
	}
	withoutFinding := ignores.Complaints(isSure) // before a site counts as a use
	for i, site := range a.Sites {
		suppressSite(s, ignores, &a.Sites[i], reported[place{site.Site, site.Rule}])
	}
	complaints := ignores.Complaints(isSure)
	found = append(found, complaints...)
	for _, f := range withoutFinding {
		isReported := slices.ContainsFunc(complaints, func(other finding.Finding) bool { return other.Pos == f.Pos })
		if !isReported && !excluded(f.Pos.Filename) && s.Reports(&f) {
			s.Retier(&f)
			a.siteComments = append(a.siteComments, newSiteComment(res, f, ignores, a.Sites))
		}
	}
	a.usedComments = slices.DeleteFunc(ignores.Used(), func(pos token.Position) bool { return !files[pos.Filename].Shared })
	var kept []finding.Finding
	for _, f := range found {
		switch {
		case excluded(f.Pos.Filename), f.InHelper != nil && excluded(f.InHelper.Pos.Filename):
		case s.Disables(&f):
		case s.Reports(&f):
			s.Retier(&f)
			kept = append(kept, f)
		case s.Selects(f.Name()) && s.Selects(f.FormerName()):
			a.optional = append(a.optional, f)
		}
	}
	a.Findings = a.dropTwins(s, kept, a.Findings)
}

// A siteComment is an ignore comment that hides no finding, but accepts undecided sites. In a shared
// module it is unused if the services decide those.
type siteComment struct {
	// Complaint is the finding for that case.
	Complaint finding.Finding
	Sites     []verdict.Result
}

func newSiteComment(res *load.Result, complaint finding.Finding, ignores *finding.Ignores, sites []verdict.Result) siteComment {
	complaint.NoFix = new(commentsAreNotEdited)
	list := []finding.Finding{complaint}
	completeGroups(res, list)
	c := siteComment{Complaint: list[0]}
	for _, r := range sites {
		if r.Suppressed && ignores.Covers(complaint.Pos, &finding.Finding{Rule: r.Rule, Category: r.Category, Pos: r.Site, End: r.End}) {
			c.Sites = append(c.Sites, r)
		}
	}
	return c
}

func brokenPackages(list []load.Error) map[string]bool {
	broken := map[string]bool{}
	for _, e := range list {
		broken[e.Package] = true
	}
	return broken
}

// suppressSite marks r if a comment or setting hides it. A comment on an unknown site
// counts as used, because that is how a reviewed site is accepted. reported is the finding of r, or zero.
func suppressSite(s *settings.Settings, ignores *finding.Ignores, r *verdict.Result, reported finding.Finding) {
	if r.Verdict == verdict.Safe || r.Suppressed {
		return
	}
	f := finding.Finding{Rule: r.Rule, Category: r.Category, Pos: r.Site, End: r.End}
	f.FormerCategory, f.OnRequest, f.InHelper = reported.FormerCategory, reported.OnRequest, reported.InHelper
	f.ServiceCalls, f.Alike = reported.ServiceCalls, reported.Alike
	r.Suppressed = len(ignores.Filter([]finding.Finding{f})) == 0
	if s.Disables(&f) {
		r.Suppressed = true
		return
	}
	if r.Verdict != verdict.Unsafe || s.Reports(&f) {
		return
	}
	// An optional category is too imprecise to call a site unsafe unless it is enabled.
	if f.OnRequest || slices.ContainsFunc(s.Rules(), func(rule analyzers.Rule) bool {
		return rule.Name == r.Rule && slices.Contains(rule.Optional, r.Category)
	}) {
		r.Verdict, r.Category = verdict.Unknown, ""
		r.Reasons = []verdict.Reason{{Code: verdict.CategoryOff, Detail: r.Reasons[0].Detail, Symbol: f.Name()}}
	} else {
		r.Suppressed = true
	}
}

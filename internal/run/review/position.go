package review

import (
	"cmp"
	"errors"
	"fmt"
	"go/token"
	"maps"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check/explain"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// This file supports the bugs that a user records where a rule has no site, or a safe one.

// A Position is a line at which a user has found a violation of a rule.
type Position struct {
	File string
	Line int
	Rule string
}

// CheckRule returns an error unless bugs of the rule can be recorded at a position.
func CheckRule(rule string) error {
	if !isCoreRule(rule) {
		return fmt.Errorf("a bug at a position needs one of the rules %s, not %q", strings.Join(slices.Sorted(maps.Keys(defaultCategory)), ", "), rule)
	}
	return nil
}

// QuestionAt returns a question with the one site that stands for p, or nil if its file is
// in no package that is reported on.
func (r *Run) QuestionAt(p Position, opts Options) (*Question, error) {
	funcs := r.code().byFile[p.File]
	if len(funcs) == 0 || !r.Program.IR.Targets[funcs[0].Package] {
		return nil, nil
	}
	site, ok := r.siteAt(p, opts.Source)
	if !ok {
		return nil, errors.New("the line is in no function")
	}
	key := keyOf(&site)
	r.addSites(key)
	list := r.subjectsOf(key)
	s := list[slices.IndexFunc(list, func(s *subject) bool { return s.Site == site.Site })]
	if s.Suppressed {
		return nil, errors.New("a comment or a setting hides its findings")
	}
	q := r.newQuestion(r.decisionFor(s), []*subject{s}, opts)
	switch entry := &q.Sites[0].Entry; {
	case isAdded(&s.Result):
		entry.Overrides = answers.NoSite
	case s.Verdict == verdict.Safe:
		entry.Overrides = answers.SafeSite
	}
	return &q, nil
}

// siteAt returns the rule's own site on the line of p, or else one for the call there that
// does most, or else one for the function.
func (r *Run) siteAt(p Position, src *Source) (verdict.Result, bool) {
	for _, s := range r.original {
		if s.Rule == p.Rule && s.Site.Filename == p.File && s.Site.Line == p.Line {
			return s, true
		}
	}
	decl := src.declAt(token.Position{Filename: p.File, Line: p.Line})
	if decl == nil {
		return verdict.Result{}, false
	}
	var onLine, whole ir.Call
	for _, f := range r.code().byFile[p.File] {
		if f.Parent == "" && f.Pos.Line == src.line(decl.Name.Pos()) {
			whole.Func = cmp.Or(whole.Func, f)
		}
		for n := range f.Calls() {
			switch call := (ir.Call{Func: f, Node: n}); {
			case n.Pos.Line != p.Line || n.Text == "":
			case len(r.code().pathsFrom([]ir.Call{call})) > 0:
				return r.newSite(p.Rule, call), true
			default:
				onLine = call // a call runs after those in its arguments
			}
		}
	}
	if at := cmp.Or(onLine, whole); at.Func != nil {
		return r.newSite(p.Rule, at), true
	}
	return verdict.Result{}, false
}

// newSite returns an undecided site at a call, or at the whole function if it has no node.
func (r *Run) newSite(rule string, at ir.Call) verdict.Result {
	f := at.Func
	pos, callee, kind := f.Pos, explain.Title(r.Program.Program, f), verdict.Ack
	if at.Node != nil {
		pos, callee, kind = at.Node.Pos, at.Node.Text, verdict.Call
	}
	return verdict.Result{
		Rule: rule, Kind: kind, Site: pos.Start(), End: pos.End(), Package: f.Package, Function: f.Name, Callee: callee,
		Reasons: []verdict.Reason{verdict.AnsweredBug.Reason()},
	}
}

// isAdded reports whether s comes from newSite, and no answer has made it a finding.
func isAdded(s *verdict.Result) bool {
	return s.Verdict == verdict.Unknown && s.Reasons[0].Code == verdict.AnsweredBug
}

// addSites adds a site for each call or function that has the key but no site.
func (r *Run) addSites(key answers.Key) {
	add := func(at ir.Call) {
		s := r.newSite(key.Rule, at)
		if keyOf(&s) == key && !slices.ContainsFunc(r.byKey[key], func(i int) bool { return r.original[i].Site == s.Site }) {
			r.byKey[key], r.original = append(r.byKey[key], len(r.original)), append(r.original, s)
			delete(r.subjects, key)
		}
	}
	for _, symbol := range r.Program.IR.InPackage(key.Package) {
		f := r.Program.IR.Funcs[symbol]
		if f.Synthetic || !r.Program.IR.Targets[f.Package] || ir.DeclaredName(f.Name) != key.Function {
			continue
		}
		add(ir.Call{Func: f})
		for n := range f.Calls() {
			add(ir.Call{Func: f, Node: n})
		}
	}
}

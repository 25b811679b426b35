package main

import (
	"bytes"
	"fmt"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A cause is why a plain run did not report a break.
type cause string

const (
	masked     cause = "masked by an old finding"
	suppressed cause = "unsafe but not shown"
	unknown    cause = "unknown"
	calledSafe cause = "called safe"
	noSite     cause = "no site"
)

func causeOf(s build.Site) cause {
	switch {
	case s.Verdict == build.Safe:
		return calledSafe
	case s.Verdict == build.Unknown:
		return unknown
	case s.Suppressed:
		return suppressed
	}
	return masked
}

// explain takes the cause from the worst of the sites, so a break is called safe only if all are.
func (r *result) explain(sites []build.Site) {
	for _, c := range []cause{masked, suppressed, unknown, calledSafe} {
		for _, s := range sites {
			if causeOf(s) == c {
				r.Cause, r.Reasons, r.Site = c, reasonsOf(s), s.Position.String()
				return
			}
		}
	}
	r.Cause = noSite
}

func reasonsOf(s build.Site) string {
	var codes []string
	for _, r := range s.Reasons {
		codes = append(codes, r.Code)
	}
	return s.Rule + " " + strings.Join(sortedSet(codes), ",")
}

// relevantSites returns the sites of the expected rules whose verdict m changed, or else
// those that touch the first focus which has any.
func (m *mutant) relevantSites(intact, mutated *build.Report, focus []lines) []build.Site {
	key := func(s build.Site) string { return fmt.Sprintln(s.File, s.Function, s.Verdict, reasonsOf(s)) }
	unmatched := map[string]int{}
	for _, s := range intact.Sites {
		unmatched[key(s)]++
	}
	expected := filter(mutated.Sites, func(s build.Site) bool { return m.expects(s.Rule) })
	sites := filter(expected, func(s build.Site) bool {
		unmatched[key(s)]--
		return unmatched[key(s)] < 0
	})
	for _, l := range focus {
		if len(sites) == 0 {
			sites = filter(expected, l.touch)
		}
	}
	return sites
}

// lines is a range of lines in a file, which is named relative to the module.
type lines struct {
	file        string
	first, last int
}

func (l lines) contain(p build.Position) bool {
	return p.File == l.file && l.first <= p.Line && p.Line <= l.last
}

func (l lines) touch(s build.Site) bool {
	return l.contain(s.Position) || slices.ContainsFunc(s.Calls, l.contain) ||
		slices.ContainsFunc(s.Reasons, func(r build.Reason) bool { return l.contain(r.Position) })
}

func (c clone) linesOf(s span, data []byte) lines {
	line := func(offset int) int { return 1 + bytes.Count(data[:max(0, min(offset, len(data)))], []byte("\n")) }
	return lines{strings.TrimPrefix(s.File, path.Clean(c.Path)+"/"), line(s.Start), line(s.End)}
}

// focusLines locates the focus of m in c, to which m is applied.
func (c clone) focusLines(m *mutant, before contents) (focus []lines) {
	spans := m.Focus
	if spans == nil {
		spans = editedDeclarations(m.Edits, before)
	}
	patches := byFile(m.Edits)
	for _, s := range spans {
		if data, err := c.read(s.File); err == nil { // unless it was moved
			p := patches[s.File]
			focus = append(focus, c.linesOf(span{s.File, p.newOffset(s.Start), p.newOffset(s.End)}, data))
		}
	}
	return focus
}

func editedDeclarations(edits []edit, before contents) (spans []span) {
	for _, e := range edits {
		file, err := parser.ParseFile(token.NewFileSet(), e.File, string(before[e.File]), parser.SkipObjectResolution)
		if err != nil {
			continue // new, or not Go
		}
		for _, decl := range file.Decls {
			s := span{e.File, int(decl.Pos() - file.FileStart), int(decl.End() - file.FileStart)}
			if s.Start <= e.End && e.Start <= s.End {
				spans = append(spans, s)
			}
		}
	}
	return spans
}

func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(v T) bool { return !keep(v) })
}

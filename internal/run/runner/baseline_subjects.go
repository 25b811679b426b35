package runner

import (
	"bytes"
	"go/token"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/compare/match"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/baseline"
	"github.com/deliverylint/deliverylint/internal/run/review"
)

// This file keeps the entry of a baseline from covering another finding than the one that it was written for.

// A subjectIndex describes the findings and sites of a result as a baseline does.
type subjectIndex struct {
	// sites and findings are grouped by their declared function.
	sites    map[string][]*verdict.Result
	findings map[string][]*finding.Finding
	lines    memo.Map[string, [][]byte]
}

func (res *Result) subjects() *subjectIndex {
	ix := &subjectIndex{sites: map[string][]*verdict.Result{}, findings: map[string][]*finding.Finding{}}
	for i, s := range res.Sites {
		function := match.Function(s.Package, s.Function)
		ix.sites[function] = append(ix.sites[function], &res.Sites[i])
	}
	for i, f := range res.Findings {
		function := match.Function(f.Package, f.Function)
		ix.findings[function] = append(ix.findings[function], &res.Findings[i])
	}
	return ix
}

// of returns the subject of f. It is zero if f has no site, as one about a comment has none.
func (ix *subjectIndex) of(f finding.Finding) baseline.Subject {
	for _, s := range ix.sites[match.Function(f.Package, f.Function)] {
		if s.Rule == f.Rule && s.Site == f.Pos {
			return ix.ofSite(s, f.Changes...)
		}
	}
	return baseline.Subject{}
}

// ofSite returns the subject of s, whose event follows the given changes.
func (ix *subjectIndex) ofSite(s *verdict.Result, changes ...finding.Change) baseline.Subject {
	topics, tables := review.ObjectsOf(s.Footprint)
	for _, c := range changes {
		if c.Table != "" {
			tables = append(tables, c.Table)
		}
	}
	return baseline.NewSubject(topics, tables, ix.source(s.Site, s.End))
}

// source returns the text between two positions of a file, or nil if it cannot be read.
func (ix *subjectIndex) source(from, to token.Position) []byte {
	lines := memo.Get(&ix.lines, from.Filename, func(name string) [][]byte {
		data, _ := textfile.Read(name, 16*textfile.MiB) // without its source, a call is known by its topic and table
		return bytes.Split(data, []byte("\n"))
	})
	if from.Line < 1 || to.Line < from.Line || to.Line > len(lines) {
		return nil
	}
	text := bytes.Join(lines[from.Line-1:to.Line], nil)
	start, end := from.Column-1, len(text)-len(lines[to.Line-1])+to.Column-1
	if start < 0 || end < start || end > len(text) {
		return nil
	}
	return text[start:end]
}

// allow reports whether nothing that e stores shows that it was written for another finding than f.
func (ix *subjectIndex) allow(e baseline.Entry, f finding.Finding) bool {
	function, subject := match.Function(e.Package, e.Function), ix.of(f)
	isOwnCall := func(s *verdict.Result) bool {
		return s.Rule == f.Rule && ix.ofSite(s).Call == e.Call && !e.Excludes(ix.ofSite(s))
	}
	isDoubtfulTwin := func(other *finding.Finding) bool { return other.Identity() == f.Identity() && other.IsDoubtful() }
	switch {
	case e.Excludes(subject):
		return false
	case e.Call != "": // its call may have been edited, unless the function still has it
		return e.Call == subject.Call || !slices.ContainsFunc(ix.sites[function], isOwnCall)
	case e.Reason == baseline.WithheldReason:
		return f.IsDoubtful() || !slices.ContainsFunc(ix.findings[function], isDoubtfulTwin)
	}
	return true
}

package runner

import (
	"go/ast"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file completes what the rules say about the groups of findings, and about the lines that accept them.

// completeGroups limits each group to its module, and gives one to the findings about comments.
func completeGroups(res *load.Result, list []finding.Finding) {
	modules := map[string]string{}
	for _, p := range res.Packages {
		modules[p.Path] = p.Module
	}
	for i := range list {
		f := &list[i]
		if f.Group.Kind == "" {
			f.Group = finding.Group{Kind: finding.ByFunction, Subject: f.Package + "." + f.Function, Problem: f.Name()}
		}
		f.Group.Module = modules[f.Package]
	}
}

// placeStatements gives each statement of the findings its place: the settings file, or the lines that
// an ignore comment would cover.
func placeStatements(res *load.Result, settingsFile string, list []finding.Finding) {
	files := map[string]*ast.File{}
	for _, p := range res.Packages {
		for _, f := range p.Files {
			files[res.Fset.Position(f.Package).Filename] = f
		}
	}
	var places memo.Map[string, map[int]finding.CommentPlace]
	readPlaces := func(name string) map[int]finding.CommentPlace {
		if files[name] == nil {
			return nil
		}
		return finding.CommentPlaces(res.Fset, files[name])
	}
	place := func(statements []finding.Statement) {
		for i := range statements {
			switch s := &statements[i]; {
			case s.IsSetting():
				s.Pos.Filename = settingsFile
			case s.Kind == finding.Ignore:
				s.Last = memo.Get(&places, s.Pos.Filename, readPlaces)[s.Pos.Line].Last
			}
		}
	}
	for i := range list {
		f := &list[i]
		f.Comment = memo.Get(&places, f.Pos.Filename, readPlaces)[f.Pos.Line]
		place(f.Statements)
		place(f.Touched)
		if f.FixHint != nil {
			f.FixHint.SettingsFile = settingsFile
		}
		if f.FixSetting != nil {
			f.FixSetting.File = settingsFile
		}
	}
}

// decide divides the findings that the filters have left into decisions. all holds those of the whole run.
func (res *Result) decide(cfg Config, all []finding.Finding) {
	if cfg.Compare != "" {
		finding.OfferComments(res.Findings)
		return
	}
	shown := map[string]bool{}
	for _, f := range res.Findings {
		shown[f.Fingerprint] = true
		for _, other := range f.Folded {
			shown[other.Fingerprint] = true
		}
	}
	hidden := slices.DeleteFunc(slices.Clone(all), func(f finding.Finding) bool { return shown[f.Fingerprint] })
	isPartial := len(res.TurnedOff) > 0 || slices.ContainsFunc(res.covered, func(c coverage) bool { return c.IsPartial })
	finding.Decide(res.Findings, hidden, isPartial)
}

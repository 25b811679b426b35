package plugin

import (
	"cmp"
	"context"
	"fmt"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/cli/shares"
	"github.com/deliverylint/deliverylint/internal/compare/changes"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// changes returns the lines to which golangci-lint limits the issues of a run in dir, or nil if it
// shows all. The options take precedence in the order of the cases.
func (r lintRun) changes(ctx context.Context, dir string) (*changes.Changes, error) {
	issues := r.config.Issues
	patch := r.lastValue("new-from-patch", issues.NewFromPatch)
	branch := r.lastValue("new-from-merge-base", issues.NewFromMergeBase)
	rev := r.lastValue("new-from-rev", issues.NewFromRev)
	switch {
	case patch != "":
		text, err := os.ReadFile(relpath.Resolve(dir, patch))
		if err != nil {
			return nil, err
		}
		return changes.FromPatch(dir, string(text))
	case branch != "":
		return changes.Since(ctx, dir, os.Environ(), branch+"...")
	case rev != "":
		return changes.Since(ctx, dir, os.Environ(), rev)
	case r.wantsNew():
		return changes.Latest(ctx, dir, os.Environ())
	}
	return nil, nil
}

// wantsNew returns the value of the switch --new.
func (r lintRun) wantsNew() bool {
	isOn := r.config.Issues.New
	for _, arg := range r.args {
		if flag, value, _ := strings.Cut(arg, "="); flag == "--new" || flag == "-n" {
			isOn, _ = strconv.ParseBool(cmp.Or(value, "true")) // golangci-lint has accepted the value
		}
	}
	return isOn
}

// moveToChangedLines serves a run that shows only new issues. golangci-lint then drops an issue
// unless its own line has changed, but the edit that causes a finding is often at another of
// its steps, such as the statement in a store. Such a finding is reported at that step.
func moveToChangedLines(m *shares.Module, changed *changes.Changes) {
	isChanged := func(pos token.Position) bool {
		return changed.Added(pos.Filename, changes.Place{From: pos.Line, To: pos.Line})
	}
	canReport := func(s finding.Step) bool {
		return isChanged(s.Pos) && len(m.Unread([]string{s.Pos.Filename})) == 0
	}
	placed := map[string][]finding.Finding{}
	for _, list := range m.Findings {
		for _, f := range list {
			if i := slices.IndexFunc(f.Flow, canReport); i >= 0 && !isChanged(f.Pos) {
				f.Message = fmt.Sprintf("at %s:%d, %s", filepath.Base(f.Pos.Filename), f.Pos.Line, f.Message)
				f.Pos, f.End, f.Fixes = f.Flow[i].Pos, token.Position{}, nil // a fix edits the other file
			}
			if !isChanged(f.Pos) { // it will be dropped, so it must not stand for others
				f.Cause = finding.Helper{}
			}
			file := f.Pos.Filename
			placed[file] = append(placed[file], f)
		}
	}
	for _, list := range placed {
		finding.Sort(list)
	}
	m.Findings = placed
}

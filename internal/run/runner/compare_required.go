package runner

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file finds the findings that Config.RequireRepaired names.

// The two ways to name a finding.
var (
	fingerprintPrefix = regexp.MustCompile(`^[0-9a-f]{8,}$`)
	fileAndLine       = regexp.MustCompile(`^(.+?):(\d+)(:\d+)?:?$`)
)

// checkRequired validates Config.RequireRepaired before the analysis starts.
func (cfg Config) checkRequired() error {
	for _, name := range cfg.RequireRepaired {
		switch {
		case cfg.Compare == "":
			return errors.New("-require-repaired needs -compare, with a revision that has the finding")
		case cfg.KeepSources:
			return errors.New("-require-repaired checks the work tree: run it after -fix")
		case !fingerprintPrefix.MatchString(name) && !fileAndLine.MatchString(name):
			return fmt.Errorf("-require-repaired %q: want FILE:LINE, or at least 8 characters of a fingerprint", name)
		}
	}
	return nil
}

// requiredFindings returns the fingerprints of the findings of r that Config.RequireRepaired names.
func (r *revision) requiredFindings(cfg Config) (fingerprints []string, _ error) {
	repairable := slices.DeleteFunc(slices.Clone(r.Findings), func(f finding.Finding) bool { return f.Rule == finding.DirectiveRule })
	for _, name := range cfg.RequireRepaired {
		found := cfg.findNamed(repairable, name)
		if len(found) == 0 {
			return nil, fmt.Errorf("-require-repaired %s: %s has no such finding; %s", name, r.Title(), cfg.requiredAdvice(repairable, name))
		}
		fingerprints = append(fingerprints, found...)
	}
	return slices.Compact(slices.Sorted(slices.Values(fingerprints))), nil
}

// requiredAdvice says how to name one of the findings of a revision, given a name that matches none.
func (cfg Config) requiredAdvice(list []finding.Finding, name string) string {
	if fingerprintPrefix.MatchString(name) {
		return "give a commit that has it, or leave out -require-repaired if it was never committed"
	}
	file, _, _ := cfg.splitFileAndLine(name)
	var places []string
	for _, f := range list {
		if filepath.Clean(f.Pos.Filename) == file {
			places = append(places, fmt.Sprintf("%s:%d (%s in %s)", cfg.Paths().Show(file), f.Pos.Line, f.Name(), f.Function))
		}
	}
	if len(places) == 0 {
		return "give its path from the working directory, and a commit that has it"
	}
	return "the line may have moved since, so give its line in that commit: " + strings.Join(places, ", ")
}

// requiredSoFar is like requiredFindings for an analysis that was cut short. A name stands for
// itself if its finding is missing.
func (r *revision) requiredSoFar(cfg Config) []string {
	if fingerprints, err := r.requiredFindings(cfg); err == nil {
		return fingerprints
	}
	return cfg.RequireRepaired
}

// markUncommitted notes which findings of list -require-repaired could not name, if r is HEAD.
func (r *revision) markUncommitted(list []finding.Finding) {
	if r.name != "HEAD" {
		return
	}
	isCommitted := map[string]bool{}
	for _, f := range r.Findings {
		isCommitted[f.Fingerprint] = true
	}
	for i := range list {
		list[i].IsUncommitted = !isCommitted[list[i].Fingerprint]
	}
}

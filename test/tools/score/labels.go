package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A moduleID names a module of a repository. Module is its folder.
type moduleID struct{ Repo, Module string }

// A label is a line of sites.jsonl; test/corpus/README.md describes the fields.
type label struct {
	moduleID
	build.Position
	Func, Why string
	Rule      labelRule
	Bug       isBug `json:"label"`
	Alt, Also []place
	AltRules  []labelRule `json:"alt_rules"`
	AlsoRules []labelRule `json:"also_rules"`
	DupOf     string      `json:"dup_of"`
	// Clear reports whether two independent labellings have the bug, one with high confidence.
	Clear bool
}

// isBug is written as "bug" or "ok".
type isBug bool

func (b *isBug) UnmarshalText(text []byte) error {
	if *b = string(text) == "bug"; !*b && string(text) != "ok" {
		return fmt.Errorf("label %q is neither bug nor ok", text)
	}
	return nil
}

// A place is a position written as file:line.
type place build.Position

func (p *place) UnmarshalText(text []byte) error {
	file, line, _ := strings.Cut(string(text), ":")
	n, err := strconv.Atoi(line)
	if err != nil {
		return fmt.Errorf("%q is not of the form file:line", text)
	}
	*p = place{file, n}
	return nil
}

// A labelRule is a kind of bug in the vocabulary of the labels.
type labelRule string

// analyzer returns the analyzer that should report r, or "" if there is none.
func (r labelRule) analyzer() string {
	switch r {
	case "publish/after-commit", "publish/before-write", "publish/dual-write", "publish/inside-tx", "outbox/separate-tx", "outbox/wrong-handle":
		return "publishoutsidetx"
	case "inbox/aborted-tx", "inbox/check-outside-tx", "inbox/conflict-ignored", "inbox/mark-before-effect", "inbox/select-then-insert":
		return "checkthenact"
	case "inbox/missing", "dedupe/unstable-key":
		return "missinginbox"
	case "state/arrival-time", "state/unguarded":
		return "assignstate"
	case "ack/early", "ack/no-redelivery", "ack/out-of-order":
		return "earlyack"
	case "publish/unconfirmed":
		return "publishunconfirmed"
	case "publish/unkeyed":
		return "publishunkeyed"
	case "relay/cursor-gap", "relay/mark-before-confirm", "relay/no-prune", "relay/not-locked":
		return "outboxrelay"
	case "sideeffect/unkeyed":
		return "effectunkeyed"
	case "retry/loses-place", "retry/poison", "retry/republish-not-atomic":
		return "poisonretry"
	}
	return ""
}

// A scope is a line of sites.scopes.jsonl: the part of a module that was read.
type scope struct {
	moduleID
	Commit, Sample     string
	Dirs, Files        []string
	Exhaustive, Builds bool
}

// contains reports whether file is in s. The folder "." stands for the root
// package alone; any other includes its subfolders.
func (s scope) contains(file string) bool {
	return slices.Contains(s.Files, file) || slices.ContainsFunc(s.Dirs, func(dir string) bool {
		return strings.HasPrefix(path.Dir(file)+"/", path.Clean(dir)+"/")
	})
}

// A module is the union of a module's scopes, with its labels.
type module struct {
	scope
	labels []label
	// scored holds the analyzers for which some module of the corpus has a label.
	scored map[string]bool
}

// readCorpus reads the labels in dir and in the file extra, if that is not
// empty. Labels that repeat another, or whose module has no scope, are dropped.
func readCorpus(dir, extra string) ([]*module, error) {
	root := moduleID{Module: "."}
	scopes, errScopes := readLines(filepath.Join(dir, "sites.scopes.jsonl"), scope{moduleID: root, Exhaustive: true, Builds: true})
	labels, errLabels := readLines(filepath.Join(dir, "sites.jsonl"), label{moduleID: root})
	if err := errors.Join(errScopes, errLabels); err != nil {
		return nil, err
	}
	if extra != "" {
		more, err := readLines(extra, label{moduleID: root})
		if err != nil {
			return nil, err
		}
		labels = append(labels, more...)
	}

	scored := map[string]bool{}
	for _, l := range labels {
		scored[l.Rule.analyzer()] = true
	}
	var modules []*module
	byID := map[moduleID]*module{}
	for _, s := range scopes {
		if m := byID[s.moduleID]; m != nil {
			m.Dirs, m.Files = append(m.Dirs, s.Dirs...), append(m.Files, s.Files...)
			m.Exhaustive, m.Builds = m.Exhaustive && s.Exhaustive, m.Builds && s.Builds
		} else {
			byID[s.moduleID] = &module{scope: s, scored: scored}
			modules = append(modules, byID[s.moduleID])
		}
	}
	for _, l := range labels {
		repeats := func(k label) bool {
			sameKind := k.Rule == l.Rule || l.Rule.analyzer() != "" && k.Rule.analyzer() == l.Rule.analyzer()
			return sameKind && k.Position == l.Position && k.Bug == l.Bug
		}
		if m := byID[l.moduleID]; m != nil && !slices.ContainsFunc(m.labels, repeats) {
			m.labels = append(m.labels, l)
		}
	}
	return modules, nil
}

// readLines decodes each line of a JSON Lines file into a copy of defaults.
func readLines[T label | scope](file string, defaults T) ([]T, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var list []T
	for i, line := range strings.Split(string(data), "\n") {
		if strings.TrimSpace(line) == "" {
			continue
		}
		v := defaults
		if err := json.Unmarshal([]byte(line), &v); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
		}
		list = append(list, v)
	}
	return list, nil
}

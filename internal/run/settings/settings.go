// Package settings says what a run does: which rules run at which tier, which
// paths are left out, and what the user's file adds to the catalog. Every front
// door reads it here, so that each means the same.
package settings

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/base/yamlfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// FileName is the user's file; Find tells where it is looked for.
const FileName = ".deliverylint.yml"

// Settings are the rules, the catalog and the choices of one run.
type Settings struct {
	Catalog *catalog.Catalog
	// Config is the user's file, nil if there is none.
	Config *catalog.Config
	// Answers are those of the review command. The file is empty if there are none.
	Answers *answers.File
	// Overlay replaces the files that are read after it is set.
	Overlay textfile.Overlay
	// ServesOthers, if not nil, reports whether other modules have the same settings, and so may
	// declare a name that this one lacks.
	ServesOthers func() bool
	// Placeholders are the places, as FILE:LINE, of the reasons that the user has yet to fill in.
	Placeholders []string

	all      []analyzers.Rule
	off      map[string]bool
	only     map[string]bool
	added    map[string]bool // what Also has named
	optIn    map[string]bool // optional categories that have not been turned on
	wanted   map[string]bool // what the user has turned on by its name
	tier     map[string]finding.Tier
	exclude  []pathPattern
	disabled []disabledPath
	// unflagged holds the choices from before Enable, Also and Disable, if one of them has named a rule.
	unflagged *Settings
	// root is the folder of the user's file.
	root string
	// isSealed is set by Seal.
	isSealed bool
	// read is the text of all that was taken over.
	read []byte
	// optionalRules is set by IncludeOptionalRules.
	optionalRules bool
	// doubtful is the choice of the files, and doubtfulFlag that of a flag. Either may be "".
	doubtful, doubtfulFlag catalog.Doubtful
	// newer is set by Follow.
	newer *Settings
	// flaws says why a short name was not expanded.
	flaws map[catalog.Symbol]string
}

// New are the settings without a file or flags: all rules run on the catalog as
// it is, without their optional categories.
func New(cat *catalog.Catalog, rules []analyzers.Rule) *Settings {
	s := &Settings{
		Catalog: cat, all: rules, Answers: &answers.File{Name: answers.FileName},
		off: map[string]bool{}, only: map[string]bool{}, optIn: map[string]bool{}, wanted: map[string]bool{},
		added: map[string]bool{}, tier: map[string]finding.Tier{},
	}
	for _, r := range rules {
		for _, category := range r.Optional {
			s.optIn[r.Name+"/"+category] = true
		}
	}
	return s
}

// ReadFile takes over a user's file; shown is how errors name it.
func (s *Settings) ReadFile(file, shown string) error {
	data, err := s.Overlay.Read(file, yamlfile.MaxSize)
	if err != nil {
		return err
	}
	s.root = filepath.Dir(file)
	return s.ReadText(data, shown)
}

// ReadText takes over settings from elsewhere, beside those that were read before.
func (s *Settings) ReadText(text []byte, shown string) error {
	cat, cfg, err := s.Catalog.With(shown, text)
	if err != nil {
		return err
	}
	s.Catalog, s.Config = cat, cfg
	s.read = append(append(s.read, text...), 0)
	s.Placeholders = append(s.Placeholders, placeholders(text, shown)...)
	return s.apply(cfg)
}

// Digest tells settings that come from different texts apart.
func (s *Settings) Digest() [sha256.Size]byte { return sha256.Sum256(s.read) }

// ReadModule reads the answers and settings of the module that the process runs in. If
// file is not empty, it replaces the module's settings.
func (s *Settings) ReadModule(file string) error {
	dir, err := os.Getwd()
	if err != nil {
		return err
	}
	show := func(file string) string {
		if rel, err := filepath.Rel(dir, file); err == nil {
			return filepath.ToSlash(rel)
		}
		return file
	}
	if err := s.ReadAnswers(dir, show); err != nil {
		return err
	}
	if file = cmp.Or(file, Find(dir)); file == "" {
		return nil
	}
	return s.ReadFile(file, show(file))
}

func (s *Settings) apply(cfg *catalog.Config) error {
	for _, r := range cfg.Rules {
		name, all := cutWildcard(r.Rule)
		if err := CheckName(s.all, name); err != nil {
			return fmt.Errorf("%s: %w", r.Source, err)
		}
		switch r.Value {
		case "off":
			s.off[name] = true
		case "on":
			s.turnOn(name, all)
		default:
			s.tier[name] = finding.Tier(r.Value)
			s.turnOn(name, all)
		}
	}
	s.doubtful = cmp.Or(cfg.Doubtful, s.doubtful)
	return s.applyPaths(cfg)
}

// Enable runs nothing but the named rules and categories, the file's "off"
// notwithstanding. The word all, or *, names every one of them.
func (s *Settings) Enable(names []string) error { return s.choose(s.only, names) }

// Also is like Enable, but leaves on what is on.
func (s *Settings) Also(names []string) error { return s.choose(s.added, names) }

// choose turns on the named rules and categories, and records them in chosen.
func (s *Settings) choose(chosen map[string]bool, names []string) error {
	for _, name := range names {
		s.keepUnflagged()
		if name == "all" || name == "*" {
			for _, each := range Names(s.all) {
				chosen[ruleOf(each)] = true
				s.turnOn(each, true)
			}
			continue
		}
		name, all := cutWildcard(name)
		if err := CheckName(s.all, name); err != nil {
			return err
		}
		chosen[name] = true
		s.turnOn(name, all)
	}
	return nil
}

// turnOn turns on a rule or category. An optional category must be named, unless all
// is set or its rule has no other kind. Stored settings select all of outboxrelay by its name.
func (s *Settings) turnOn(name string, all bool) {
	s.wanted[name] = true
	delete(s.off, name)
	delete(s.optIn, name)
	for _, r := range s.all {
		if r.Name == name && (all || isOptional(r) || name == rulename.OutboxRelay) {
			for _, category := range r.Optional {
				delete(s.optIn, name+"/"+category)
			}
		}
	}
}

// Disable leaves rules and categories out.
func (s *Settings) Disable(names []string) error {
	for _, name := range names {
		s.keepUnflagged()
		name, _ := cutWildcard(name)
		if err := CheckName(s.all, name); err != nil {
			return err
		}
		s.off[name] = true
	}
	return nil
}

func (s *Settings) keepUnflagged() {
	if s.unflagged == nil {
		before := *s
		before.off, before.only, before.optIn = maps.Clone(s.off), maps.Clone(s.only), maps.Clone(s.optIn)
		before.added = nil
		s.unflagged = &before
	}
}

// TurnedOffByFlags returns the rules and categories that would run but for Enable and Disable.
// It leaves out the findings about comments, baselines and removed protections.
func (s *Settings) TurnedOffByFlags() []string {
	if s.unflagged == nil {
		return nil
	}
	var names []string
	turnedOff := s.TurnedOffSince(s.unflagged)
	for _, r := range s.all {
		if r.Name == rulename.Requirements && s.unflagged.givesVerdicts(r) && !s.givesVerdicts(r) {
			names = append(names, r.Name)
		}
		for _, name := range turnedOff {
			if ruleOf(name) == r.Name {
				names = append(names, name)
			}
		}
	}
	return names
}

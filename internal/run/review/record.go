package review

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/run/answers"
)

// Files are the files in which the answers for one module are stored. They need not exist.
type Files struct {
	// Module tells the modules of a run apart.
	Module                    string
	AnswersPath, SettingsPath string
	Answers                   *answers.File
	// Settings is the content of the settings file, or nil.
	Settings []byte
	// Config is the value of [answers.Entry.Config] for new answers.
	Config string
}

// A Reply is a new answer to a question.
type Reply struct {
	Question *Question
	// Sites holds the numbers of the answered sites, starting at 1. Empty means all.
	Sites  []int
	Answer answers.Answer
	Reason string
	Scope  Scope
}

// ParseSites parses site numbers that are separated by commas or spaces.
func ParseSites(q *Question, text string) ([]int, error) {
	var sites []int
	for _, word := range strings.Fields(strings.ReplaceAll(text, ",", " ")) {
		n, err := strconv.Atoi(word)
		if err != nil || n < 1 || n > len(q.Sites) {
			return nil, fmt.Errorf("question %s has no site %q: its sites are 1 to %d", q.ID, word, len(q.Sites))
		}
		sites = append(sites, n)
	}
	return slices.Compact(slices.Sorted(slices.Values(sites))), nil
}

// Selected returns the numbers of the sites that r answers.
func (r *Reply) Selected() []int {
	if len(r.Sites) > 0 {
		return r.Sites
	}
	all := make([]int, len(r.Question.Sites))
	for i := range all {
		all[i] = i + 1
	}
	return all
}

// Remaining reports whether the replies leave a site of the questions without an answer.
// split holds the IDs of the questions that they answer only in part.
func Remaining(asked []Question, replies []Reply) (open bool, split []string) {
	answered := map[string][]int{}
	for _, r := range replies {
		answered[r.Question.ID] = append(answered[r.Question.ID], r.Selected()...)
	}
	for _, q := range asked {
		for i, s := range q.Sites {
			if s.Stored != nil && !s.Outdated || slices.Contains(answered[q.ID], i+1) {
				continue
			}
			open = true
			if answered[q.ID] != nil {
				split = append(split, q.ID)
			}
			break
		}
	}
	return open, split
}

// Check reports why r cannot be stored.
func (r *Reply) Check() error {
	if err := r.Answer.Check(r.Reason); err != nil {
		return err
	}
	switch {
	case !slices.Contains(r.Question.Scopes, r.Scope):
		return fmt.Errorf("the scope must be one of %v, not %q", r.Question.Scopes, r.Scope)
	case r.Answer != answers.Fine && r.Scope != ScopeSites:
		return errors.New("only the answer fine takes a scope")
	}
	return nil
}

// Edits collects the changes to the files of all modules, which may share them.
type Edits struct {
	files    []*Files
	answers  map[string][]answers.Change
	settings map[string][]setting
	answered map[*Site]bool
	// bugs and waived hold the topics, publishers and tables that have a site answered
	// "bug", and those declared harmless as a whole.
	bugs, waived []setting
}

// NewEdits returns an empty set of changes.
func NewEdits() *Edits {
	return &Edits{answers: map[string][]answers.Change{}, settings: map[string][]setting{}, answered: map[*Site]bool{}}
}

// Record returns the changes that store the replies.
func Record(replies []Reply) (*Edits, error) {
	e := NewEdits()
	for _, r := range replies {
		if err := e.add(r); err != nil {
			return nil, fmt.Errorf("question %s: %w", r.Question.ID, err)
		}
	}
	for _, s := range e.waived {
		if slices.ContainsFunc(e.bugs, s.sameEntry) {
			return nil, fmt.Errorf("%s cannot be fine as a whole while one of its sites is a bug: use the scope sites", s.key)
		}
	}
	return e, nil
}

func (e *Edits) add(r Reply) error {
	if err := r.Check(); err != nil {
		return err
	}
	q, reason := r.Question, strings.Join(strings.Fields(r.Reason), " ")
	e.files = append(e.files, q.Files)
	for _, n := range r.Selected() {
		site := &q.Sites[n-1]
		if e.answered[site] {
			return fmt.Errorf("site %d is answered twice", n)
		}
		e.answered[site] = true
		if site.setting != nil {
			if err := e.describe(q.Files, site.setting, r.Answer); err != nil {
				return err
			}
			continue
		}
		change := answers.Change{Old: site.Stored}
		if r.Scope == ScopeSites {
			change.New = new(site.Entry)
			change.New.Answer, change.New.Reason, change.New.Config = r.Answer, reason, q.Files.Config
		}
		if r.Answer == answers.Fine && site.Entry.Overrides != "" {
			change.New = nil // the rule reports nothing there by itself
		}
		if change != (answers.Change{}) {
			e.answers[q.Files.AnswersPath] = append(e.answers[q.Files.AnswersPath], change)
		}
		if r.Answer == answers.Bug {
			for _, scope := range q.Scopes {
				e.bugs = append(e.bugs, settingsFor(q.statementFor(site, scope), "")...)
			}
		}
		for _, s := range settingsFor(q.statementFor(site, r.Scope), reason) {
			e.addSetting(q.Files, s)
			e.waived = append(e.waived, s)
		}
	}
	return nil
}

// addSetting adds s to the settings file, unless an earlier answer has done so.
func (e *Edits) addSetting(files *Files, s setting) {
	if !slices.ContainsFunc(e.settings[files.SettingsPath], s.sameEntry) {
		e.settings[files.SettingsPath] = append(e.settings[files.SettingsPath], s)
	}
}

// Delete removes a stored answer.
func (e *Edits) Delete(files *Files, entry *answers.Entry) {
	e.files = append(e.files, files)
	e.answers[files.AnswersPath] = append(e.answers[files.AnswersPath], answers.Change{Old: entry})
}

// Write changes all files or none, and returns their names. It fails if one of them
// was changed or created after it was read.
func (e *Edits) Write() ([]string, error) {
	var list []atomicfile.File
	var written []string
	add := func(name string, old []byte, edit func() ([]byte, error)) error {
		if slices.Contains(written, name) {
			return nil
		}
		data, err := edit()
		list, written = append(list, atomicfile.File{Name: name, Data: data, Old: append([]byte{}, old...)}), append(written, name)
		return err
	}
	cat, err := catalog.Builtin()
	for _, f := range e.files {
		if changes := e.answers[f.AnswersPath]; err == nil && len(changes) > 0 {
			err = add(f.AnswersPath, f.Answers.Data, func() ([]byte, error) { return f.Answers.Edit(changes) })
		}
		if added := e.settings[f.SettingsPath]; err == nil && len(added) > 0 {
			err = add(f.SettingsPath, f.Settings, func() ([]byte, error) { return addSettings(cat, f.SettingsPath, f.Settings, added) })
		}
	}
	if err != nil {
		return nil, err
	}
	return written, atomicfile.WriteAll(list)
}

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// doubtfulPublish declares the type that rests on a guess, and the one that has several callees.
const doubtfulPublish = `package extra

import (
	"database/sql"

	"github.com/nats-io/nats.go"
)

type Guessed interface{ Publish(topic, id string) error }

type Possible interface{ Publish(id, topic string, urgent ...bool) error }

type (
	Loud  struct{ Conn *nats.Conn }
	Quiet struct{}
)

func (l Loud) Publish(id, topic string, _ ...bool) error { return l.Conn.Publish(topic, []byte(id)) }
func (Quiet) Publish(string, string, ...bool) error      { return nil }

var All = []Possible{Loud{}, Quiet{}}
`

// doubtfulFunction has a finding. Its arguments are a comment, its name and one of those types.
const doubtfulFunction = `
%[1]s
func %[2]s%[3]s(db *sql.DB, bus %[3]s, id string) error {
	if _, err := db.Exec("UPDATE crates SET label = '%[2]s' WHERE id = $1", id); err != nil {
		return err
	}
	return bus.Publish(id, id)
}
`

type growthReport struct {
	Findings []struct{ Function, Evidence, Fingerprint string }
	Withheld struct {
		Findings int
		Cause    string
	}
}

// TestSlowGrowth grows the example service past the limit of its size. It has doubtful findings in a
// baseline, under a comment, with an answer, and without a record.
func TestSlowGrowth(t *testing.T) {
	t.Setenv("DELIVERYLINT_CACHE", t.TempDir())
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(example)); err != nil {
		t.Fatal(err)
	}
	write := func(name, text string) {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	source := doubtfulPublish
	add := func(comment, name string) {
		source += fmt.Sprintf(doubtfulFunction, comment, name, "Guessed") + fmt.Sprintf(doubtfulFunction, comment, name, "Possible")
		write("extra/extra.go", source)
	}
	lint := func(args ...string) (r growthReport) {
		if err := json.Unmarshal([]byte(output(t, dir, append(args, "-f", "json")...)), &r); err != nil {
			t.Fatal(err)
		}
		return r
	}
	const baselineFile, answersFile = ".deliverylint-baseline.yml", ".deliverylint-answers.yml"
	stored := func() string {
		entries, _ := os.ReadFile(filepath.Join(dir, baselineFile))
		answers, _ := os.ReadFile(filepath.Join(dir, answersFile))
		return string(entries) + string(answers)
	}

	add("", "Answered")
	var questions struct {
		Questions []struct{ ID, Concern string }
	}
	if err := json.Unmarshal([]byte(output(t, dir, "review", "-f", "json", "-enable", "publishoutsidetx", "./extra")), &questions); err != nil {
		t.Fatal(err)
	}
	for _, q := range questions.Questions {
		if q.Concern != "unread" {
			output(t, dir, "review", "-accept", q.ID, "-reason", "readers poll", "-enable", "publishoutsidetx", "./extra")
		}
	}
	add("//deliverylint:ignore publishoutsidetx/dual-write readers poll", "Commented")
	add("", "Listed")
	output(t, dir, "baseline")
	add("", "Open")
	for _, name := range []string{"AnsweredGuessed", "AnsweredPossible", "ListedGuessed", "ListedPossible"} {
		if !strings.Contains(stored(), "function: "+name) {
			t.Fatalf("%s has no record in:\n%s", name, stored())
		}
	}
	small, smallOpen, before := lint(), lint("-baseline", baselineFile), stored()

	write("filler/filler.go", "package filler\n"+strings.Repeat("// A line.\n", 40_000))
	large, largeOpen := lint(), lint("-baseline", baselineFile)
	for _, run := range []struct{ small, large growthReport }{{small, large}, {smallOpen, largeOpen}} {
		proven := slices.DeleteFunc(slices.Clone(run.small.Findings), func(f struct{ Function, Evidence, Fingerprint string }) bool {
			return f.Evidence == "by name" || f.Evidence == "possible callee"
		})
		if !slices.Equal(run.large.Findings, proven) {
			t.Errorf("the large module has %v, want %v", run.large.Findings, proven)
		}
		if got, want := run.large.Withheld, len(run.small.Findings)-len(proven); got.Findings != want || want < 2 || got.Cause != "large-module" {
			t.Errorf("the large module withholds %v, want %d findings and at least 2", got, want)
		}
	}
	if shown := lint("-doubtful", "show"); !slices.Equal(shown.Findings, small.Findings) {
		t.Errorf("-doubtful show gives %v, want %v", shown.Findings, small.Findings)
	}
	output(t, dir, "baseline", "-prune")
	output(t, dir, "review", "-prune")
	if after := stored(); after != before {
		t.Errorf("pruning has changed\n%s\nto\n%s", before, after)
	}
}

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestEdited(t *testing.T) {
	got, err := edited([]byte("one two three"), []edit{{Start: 8, End: 13, Text: "and ", Copy: [2]int{0, 3}}, {Start: 0, End: 4}})
	if want := "two and one"; err != nil || string(got) != want {
		t.Errorf("got %q and %v, want %q", got, err, want)
	}
	for _, edits := range [][]edit{{{Start: 2, End: 9}}, {{Start: 0, End: 2}, {Start: 1, End: 3}}, {{Copy: [2]int{1, 9}}}} {
		if _, err := edited([]byte("one"), edits); err == nil {
			t.Errorf("%v fits", edits)
		}
	}
}

const service = `package pay

import "database/sql"

type Bus interface {
	//deliverylint:publish
	Put(event string) error
}

func Pay(db *sql.DB, bus Bus) error {
	if _, err := db.Exec("UPDATE payments SET state = 'paid'"); err != nil {
		return err
	}
	return bus.Put("paid")
}

func Ping(db *sql.DB, bus Bus) error {
	return bus.Put("ping")
}
`

func TestReplay(t *testing.T) {
	repos, inputs := t.TempDir(), t.TempDir()
	origin := &clone{root: filepath.Join(repos, "team+pay")}
	if err := errors.Join(
		os.Mkdir(origin.root, 0o777), origin.git("init"),
		origin.apply([]edit{{File: "go.mod", Text: "module example.com/pay\n\ngo 1.24\n"}, {File: "pay.go", Text: service}}),
		origin.git("commit", "--message", "Pay"),
	); err != nil {
		t.Fatal(err)
	}
	head, err := exec.Command("git", "-C", origin.root, "rev-parse", "HEAD").Output()
	if err != nil {
		t.Fatal(err)
	}
	in := source{Repo: "team/pay", Commit: strings.TrimSpace(string(head)), Module: "."}
	before := func(text, insert string) []edit {
		at := strings.Index(service, text)
		return []edit{{File: "pay.go", Start: at, End: at, Text: insert}}
	}
	writeRows(t, filepath.Join(inputs, "breaks.jsonl"),
		change{in, "write", true, before(`return bus.Put("ping")`, "db.Exec(\"UPDATE pings SET n = 1\")\n")},
		change{in, "comment", false, before("func Ping", "// Ping pings.\n")})
	writeRows(t, filepath.Join(inputs, "repairs.jsonl"),
		repair{source: in, ID: "comment", Finding: "pay.go:14", Edits: before("func Ping", "// Ping pings.\n")})
	site := func(line int, verdict judgment) judgedSite {
		s := judgedSite{source: in, Rule: "publishoutsidetx", Verdict: verdict, Drawn: true}
		s.File, s.Line = "pay.go", line
		return s
	}
	writeRows(t, filepath.Join(inputs, "safes.jsonl"), site(14, wrong), site(18, right))

	var out strings.Builder
	t.Chdir("../../..") // where a build from source is kept
	if err := run([]string{"-build", cmp.Or(os.Getenv("DELIVERYLINT"), "."), "-repos", repos, "-inputs", inputs}, &out); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"stopped: 1 of 1 breaks, and 0 of 1 harmless edits",
		"confirmed: 0 of 0 right repairs, and 0 of 1 wrong ones",
		"drawn sites: 1 of 1 right, 0 of 0 right for a wrong reason, 0 of 1 wrong",
	} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
}

func writeRows[R row](t *testing.T, name string, rows ...R) {
	var text []byte
	for _, r := range rows {
		line, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		text = append(append(text, line...), '\n')
	}
	if err := os.WriteFile(name, text, 0o666); err != nil {
		t.Fatal(err)
	}
}

package main

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// checkout commits testdata/shop.txtar to a repository in a new folder of checkouts.
func checkout(t *testing.T) (repos string, c clone) {
	archive, err := txtar.ParseFile("testdata/shop.txtar")
	check(t, err)
	files, err := txtar.FS(archive)
	check(t, err)
	repos, err = filepath.EvalSymlinks(t.TempDir())
	check(t, err)
	c.Checkout = filepath.Join(repos, "acme+shop")
	check(t, os.CopyFS(c.Checkout, files))
	_, err = git(c.Checkout, "init")
	check(t, err)
	check(t, commitAll(c.Checkout))
	return repos, c
}

func TestOperators(t *testing.T) {
	_, c := checkout(t)
	p, err := loadProgram(c, "")
	check(t, err)
	p.applyOperators()
	source := p.sources["main.go"]
	kinds, texts := map[int][]string{}, map[string]string{}
	for _, m := range sample(p.candidates, len(p.candidates), 1) {
		if line := c.linesOf(m.Focus[0], source).first; m.Breaking {
			kinds[line] = append(kinds[line], m.Kind)
		}
		_, after, err := c.preview(m.Edits)
		check(t, err)
		texts[m.Kind] += fmt.Sprintf("%s", slices.Collect(maps.Values(after)))
	}
	for i, line := range strings.Split(string(source), "\n") {
		_, want, _ := strings.Cut(line, "// want ")
		if got := strings.Join(sortedSet(kinds[i+1]), " "); got != want {
			t.Errorf("%s\ngot %q", line, got)
		}
	}
	for kind, want := range map[string]string{
		"pool-for-tx":            `s.db.Exec("INSERT INTO outbox`,
		"outer-context":          `s.Exec(ctx, "INSERT INTO outbox`,
		"moved-past-commit":      `tx.Commit(); err != nil { return err } if _, err := s.db.Exec("INSERT INTO outbox`,
		"tx-split":               `tx.Commit(); err != nil { return err } tx, err = s.db.Begin()`,
		"mark-first":             `id) if err := s.send(id)`,
		"ack-on-failure":         `fmt.Println(err) m.Ack() return`,
		"claim-result-dropped":   `_, err = claim(tx, id)`,
		"unique-key-dropped":     `PRIMARY KEY, id VARCHAR(36) NOT NULL );`,
		"condition-removed":      `WHERE live AND id = $2", version, id)`,
		"condition-reversed":     `version > $2`,
		"version-check-reversed": `version >= row.Version`,
		"state-check-removed":    `_ "errors"`,
		"rename-function":        `s.payV2(string`,
		"rename-variables":       `claim(txV2, idV2)`,
		"move-function":          `import "database/sql" func claim(`,
		"extract":                `func steprelay(s *shop, id string) (error) { return s.send(id) }`,
		"add-closure":            `relay(id string) { defer func()`,
		"wrap-in-closure":        `func() error { return s.send(id) }()`,
	} {
		if !strings.Contains(strings.Join(strings.Fields(texts[kind]), " "), want) {
			t.Errorf("no mutant of kind %s contains %s", kind, want)
		}
	}
	if first := sample(p.candidates, 5, 1); len(first) != 5 || reflect.DeepEqual(first, sample(p.candidates, 5, 2)) {
		t.Errorf("the sample ignores its cap or seed: %v", first)
	}
}

func TestListAndReplay(t *testing.T) {
	repos, c := checkout(t)
	file, cache := filepath.Join(t.TempDir(), "mutants.jsonl"), t.TempDir()
	list := func(args ...string) string {
		var out strings.Builder
		check(t, run(append(args, "-repos", repos, "-cache", cache, "-list"), &out))
		return out.String()
	}
	first := list("-write", file)
	if strings.Count(first, "== acme/shop") != 8 || !strings.Contains(first, "+++ b/main.go") {
		t.Errorf("want 8 diffs, got:\n%s", first)
	}
	if list() != first || list("-read", file) != first {
		t.Error("a second run or a replay lists other mutants")
	}
	if status, err := git(c.Checkout, "status", "--porcelain"); status != "" || err != nil {
		t.Errorf("the checkout changed: %s %v", status, err)
	}
	check(t, os.WriteFile(file, []byte("\n{"), 0o666))
	if err := run([]string{"-repos", repos, "-read", file}, io.Discard); !strings.Contains(fmt.Sprint(err), "mutants.jsonl:2:") {
		t.Errorf("malformed line: got error %v", err)
	}
}

func TestWrittenEdits(t *testing.T) {
	_, c := checkout(t)
	_, after, err := c.preview([]edit{{span: span{"schema.sql", 0, 6}, Text: "-- ", Copy: [2]int{13, 18}, MoveTo: "new.sql"}})
	check(t, err)
	if after["schema.sql"] != nil || !strings.HasPrefix(string(after["new.sql"]), "-- inbox TABLE") {
		t.Errorf("got %q", after)
	}
	for _, s := range []span{{"../x", 0, 0}, {"go.mod", -1, 0}, {"go.mod", 2, 1}, {"absent", 0, 1}} {
		if _, _, err := c.preview([]edit{s.remove()}); err == nil {
			t.Errorf("an edit of %v was accepted", s)
		}
	}
}

func TestReported(t *testing.T) {
	report := func(categories ...string) *build.Report {
		r := new(build.Report)
		for _, c := range categories {
			r.Findings = append(r.Findings, build.Finding{Rule: c})
		}
		return r
	}
	m := mutant{ExpectedRule: "a|b"}
	plain := report("a/old", "b/twice", "b/twice", "c/unrelated")
	if got := m.addedCategories(report("a/old", "b/twice"), plain); !slices.Equal(got, []string{"b/twice"}) {
		t.Errorf("plain run: got %v", got)
	}
	if got := m.comparedCategories(plain, report("b/twice", "c/unrelated", "d/lost")); !slices.Equal(got, []string{"b/twice", "d/lost"}) {
		t.Errorf("comparison: got %v", got)
	}
}

func TestCause(t *testing.T) {
	type sites = []build.Site
	site := func(line int, v build.Verdict) build.Site {
		return build.Site{Position: build.Position{File: "a.go", Line: line}, Rule: "earlyack", Verdict: v}
	}
	safe, unsafe, distant := site(1, build.Safe), site(2, build.Unsafe), site(9, build.Unknown)
	for want, test := range map[cause]struct{ intact, mutated sites }{
		calledSafe: {sites{safe, distant}, sites{safe, distant}},
		masked:     {sites{safe, unsafe}, sites{safe, unsafe}},
		unknown:    {sites{unsafe}, sites{unsafe, distant}},
		noSite:     {sites{safe, distant}, sites{distant}},
	} {
		var r result
		r.explain(new(mutant).relevantSites(&build.Report{Sites: test.intact}, &build.Report{Sites: test.mutated}, []lines{{"a.go", 1, 2}}))
		if r.Cause != want {
			t.Errorf("got %q, want %q", r.Cause, want)
		}
	}
}

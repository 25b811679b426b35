package runner_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/runner"
)

var seed = flag.Uint64("seed", 1, "selects the order of the edits and commits in TestCacheChangesNoReport")

// A run on a change gives the same report with a warm, an empty and no cache. Most of the edits
// change the verdict of code in another file. Before each step, a run is disturbed by another edit.
func TestCacheChangesNoReport(t *testing.T) {
	breaks := []edit{
		{"jobs/defaults.go", `"working"`, `"failed"`},
		{"jobs/defaults.go", "rows > 0", "rows >= 0"},
		{"jobs/defaults.go", " AND version < $3", ""},
		{"migrations/001.sql", "ref text UNIQUE", "ref text"},
		{".deliverylint.yml", "", "rules: {publishoutsidetx: off}\n"},
	}
	tr, gitDir := newTree(t), t.TempDir()
	tr.add(t, "testdata/jobs.txtar")
	tr.files[".git"] = "gitdir: " + gitDir
	git := func(args ...string) {
		cmd := exec.Command("git", append([]string{"-c", "user.name=t", "-c", "user.email=t@example.com"}, args...)...)
		cmd.Dir, cmd.Env = tr.dir, append(os.Environ(), "GIT_DIR="+gitDir, "GIT_WORK_TREE="+tr.dir, "GIT_CONFIG_GLOBAL="+os.DevNull)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args[0], err, out)
		}
	}
	git("init")
	tr.write(t)

	// Each edit is made once, and undone later.
	random, steps := rand.New(rand.NewPCG(*seed, 0)), slices.Repeat(breaks, 2)
	random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	var made []edit
	reports := map[string]bool{}
	for i, step := range steps {
		if i == 0 || random.IntN(3) > 0 {
			git("add", "--all")
			git("commit", "--allow-empty", "--message", "step")
		}
		cfg := runner.Config{Compare: "HEAD"}
		if at := slices.Index(made, step); at < 0 {
			made = append(made, step)
		} else {
			made = slices.Delete(made, at, at+1)
			cfg = []runner.Config{cfg, {NewFrom: "HEAD"}, {Changed: true, Patterns: []string{step.file}}}[i%3]
		}
		cfg.Dir = tr.dir
		tr.disturb(t, cfg, random, made, breaks[random.IntN(len(breaks))])
		want := filteredReport(t, cfg)
		reports[string(want)] = true
		for name, dir := range map[string]string{"warm": tr.cache, "empty": t.TempDir()} {
			cfg.CacheDir = dir
			if got := filteredReport(t, cfg); !bytes.Equal(got, want) {
				t.Errorf("seed %d, step %d, edits %q: with the %s cache:\n%s\nwithout one:\n%s", *seed, i, made, name, got, want)
			}
		}
	}
	if len(reports) < len(breaks) {
		t.Errorf("the edits lead to only %d different reports", len(reports))
	}
}

// disturb leaves the files with the edits in made. Before that, it runs cfg with the warm cache, and makes or
// undoes one more edit from a random phase of that run to a later one.
func (tr *tree) disturb(t *testing.T, cfg runner.Config, random *rand.Rand, made []edit, e edit) {
	other := slices.DeleteFunc(slices.Clone(made), func(m edit) bool { return m == e })
	if len(other) == len(made) {
		other = append(other, e)
	}
	phases := []string{"listing packages", "reading packages", "building the call graph", "looking for fixes"}
	from := random.IntN(len(phases) - 1)
	to := from + 1 + random.IntN(len(phases)-from-1)
	tr.write(t, made...)
	cfg.CacheDir, cfg.Progress = tr.cache, func(phase string) {
		switch phase {
		case phases[from]:
			tr.write(t, other...)
		case phases[to]:
			tr.write(t, made...)
		}
	}
	_, _ = runner.Analyze(t.Context(), cfg) // it may fail
	tr.write(t, made...)
}

// filteredReport returns what a user would see of a run.
func filteredReport(t *testing.T, cfg runner.Config) (text []byte) {
	t.Helper()
	res, err := runner.Analyze(t.Context(), cfg)
	if err == nil {
		res, err = res.Filter(t.Context(), cfg)
	}
	if err == nil {
		res.Stats.Phases = nil
		for i, g := range res.Gone { // a cached base may have fixes, which no report shows
			res.Gone[i].Finding = finding.Finding{Pos: g.Finding.Pos, Message: g.Finding.Message, Fingerprint: g.Finding.Fingerprint}
		}
		text, err = json.Marshal(res)
	}
	if err != nil {
		t.Fatal(err)
	}
	return bytes.ReplaceAll(text, []byte("[]"), []byte("null")) // the cache does not tell them apart
}

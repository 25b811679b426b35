package load

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/internal/base/cache"
)

// agreesLater checks that what earlier loads have left in a cache does not change the result for cfg.
func (lab *cacheLab) agreesLater(cfg Config, c *cache.Cache, after any) {
	lab.t.Helper()
	got, _ := lab.load(cfg, c)
	want, _ := lab.load(cfg, nil)
	if diff := difference(got, want); diff != "" {
		lab.t.Errorf("seed %d: the cache changes the result after %+v:\n%s", *seed, after, diff)
	}
}

func (lab *cacheLab) list(cfg Config, c *cache.Cache) Graph {
	lab.t.Helper()
	cfg.Cache = c
	g, err := List(lab.t.Context(), cfg)
	lab.check(err)
	g.Digest()
	return g
}

// isCovered reports whether a result for g would be stored under the files as they are now.
func (lab *cacheLab) isCovered(cfg Config, g Graph) bool {
	tree, err := ReadTree(lab.t.Context(), cfg, []string{cfg.Dir, filepath.Join(lab.dir, "shared")}, nil)
	lab.check(err)
	return tree.Covers(g) && g.IsUndisturbed()
}

// Each change of the files is made while the go command runs, and undone before it ends, or the other way round.
func TestCacheAfterEditsDuringListing(t *testing.T) {
	lab, random := newCacheLab(t), rand.New(rand.NewPCG(*seed, 0))
	for _, c := range cacheChanges() {
		if c.effect != changesGraph || c.file+c.remove == "" {
			continue
		}
		states := [][]change{nil, {c}}
		random.Shuffle(len(states), func(i, j int) { states[i], states[j] = states[j], states[i] })
		lab.apply(states[0]...)
		lab.check(os.RemoveAll(lab.dir+".other"), os.Rename(lab.dir, lab.dir+".other"))
		cfg, warm := lab.apply(states[1]...), cache.Open(t.TempDir())

		// A swap of the directories leaves the time of each file as it was, so only the contents show it.
		disturbed := cfg
		disturbed.Env = append(slices.Clone(cfg.Env), "SWAPPED="+lab.dir)
		if !strings.HasSuffix(c.file+c.remove, ".go") {
			disturbed.Env = append(disturbed.Env, "REWRITTEN="+cfg.Dir+"/go.mod")
		}
		lab.load(disturbed, warm)
		lab.agreesLater(cfg, warm, states)
	}
}

// An edit is made after the keys are computed, and undone after the files are parsed.
func TestCacheAfterEditsDuringParsing(t *testing.T) {
	lab := newCacheLab(t)
	for _, c := range []change{
		{file: "app/second.go", from: "= 2", to: "= 3"},
		{file: "app/second.go", from: "= 2", to: "= 2000"},
		{file: "shared/shared.go", from: `"shared"`, to: `"SHARED"`}, // its declarations are cached
		{file: "../modcache/lib.org/lib@v1.0.0/lib.go", from: "New", to: "N"},
		{remove: "app/second.go"},
		{remove: "../modcache/lib.org/lib@v1.0.0/lib.go"},
	} {
		cfg, warm := lab.apply(), cache.Open(t.TempDir())
		g := lab.list(cfg, warm)
		name := filepath.Join(lab.dir, c.file+c.remove)
		info, errInfo := os.Stat(name)
		old, errOld := os.ReadFile(name)
		lab.check(errInfo, errOld, os.Chmod(filepath.Dir(name), 0o777), os.Chmod(name, 0o666))
		if lab.writeFile(name, strings.Replace(string(old), c.from, c.to, 1)); c.remove != "" {
			lab.check(os.Remove(name))
		}
		_, err := g.Load(t.Context())
		lab.writeFile(name, string(old))
		lab.check(err, os.Chtimes(name, time.Time{}, info.ModTime()))
		if g.IsUndisturbed() {
			t.Errorf("%+v was not noticed", c)
		}
		lab.agreesLater(cfg, warm, c)
	}
}

// A tree is read after the listing, so it may have files that the listing lacks.
func TestTreeCoversOnlyItsListing(t *testing.T) {
	lab := newCacheLab(t)
	// A tree has no files behind links or in testdata.
	inTree := change{file: "app/app.go", from: "_ \"example.com/app/linked\"\n\t_ \"example.com/app/testdata/fixture\""}
	for _, test := range []struct {
		file, text string
		isCovered  bool
	}{
		{"app/docs/deep/notes.txt", "text", true},
		{"app/docs/deep/new.go", "package deep\n", false},
		{"app/docs/deep/new.go", UnbuiltSource, true},
		{"app/docs/_deep/new.go", "package deep\n", true},
		{"app/new.go", "package app\n", false},
		{"app/second.go", "package app\n\nconst Second = 3\n", false},
		{"app/go.sum", "", false},
	} {
		cfg := lab.apply(inTree, change{file: "app/docs/notes.txt", to: "text"})
		g := lab.list(cfg, cache.Open(t.TempDir()))
		lab.writeFile(filepath.Join(lab.dir, test.file), test.text)
		if got := lab.isCovered(cfg, g); got != test.isCovered {
			t.Errorf("%s with %q: whether the tree covers the listing is %v", test.file, test.text, got)
		}
	}
}

// The index of the go command misses an edit that keeps the size and the time of a file, until it is touched.
func TestCacheAfterStaleIndex(t *testing.T) {
	lab, past := newCacheLab(t), time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	const original = "//go:build plan9\n\npackage leaf\n"
	for _, texts := range [][2]string{
		{original, strings.Replace(original, "plan9", "linux", 1)},
		{"package leaf\n\nimport _ \"io\"\n", "package leaf\n\nimport _ \"os\"\n"},
	} {
		cfg, warm := lab.apply(), cache.Open(t.TempDir())
		name := filepath.Join(cfg.Dir, "leaf", "leaf.go")
		for _, text := range texts {
			lab.writeFile(name, text)
			lab.check(os.Chtimes(name, past, past))
			lab.load(cfg, warm)
		}
		lab.check(os.Chtimes(name, time.Now(), time.Now()))
		lab.agreesLater(cfg, warm, texts)
	}
}

func TestCacheAfterChangesOfModuleCache(t *testing.T) {
	lab, warm := newCacheLab(t), cache.Open(t.TempDir())
	cfg := lab.apply()
	lab.load(cfg, warm)

	dir := filepath.Join(lab.modCache, "lib.org", "lib@v1.0.0")
	lab.check(os.Chmod(dir, 0o777), os.Remove(filepath.Join(dir, "lib.go")))
	lab.writeFile(filepath.Join(lab.modCache, "cache", "download", "lib.org", "lib", "@v", "v1.0.0.partial"), "")
	lab.agreesLater(cfg, warm, "a half-unpacked module")

	const release = "lib.org/lib@v1.0.0"
	proxy := filepath.Join(filepath.Dir(lab.dir), "proxy")
	source := filepath.Join(proxy, release, "lib.go")
	text, errText := os.ReadFile(source)
	goMod, errGoMod := os.ReadFile(filepath.Join(proxy, release, "go.mod"))
	lab.check(errText, errGoMod)
	oldSums := lab.publish(proxy, release, goMod)
	lab.writeFile(source, strings.Replace(string(text), "New", "Now", 1))
	sums := change{file: "app/go.sum", from: oldSums, to: lab.publish(proxy, release, goMod)}
	lab.cleanModCache()
	lab.agreesLater(lab.apply(sums), warm, "a version that was published again")
}

package changes

import (
	"path/filepath"
	"slices"
	"testing"
)

// addedLines returns those of the first ten lines of a file that c adds.
func addedLines(c *Changes, file string) (lines []int) {
	for line := 1; line <= 10; line++ {
		if c.Added(file, Place{line, line}) {
			lines = append(lines, line)
		}
	}
	return lines
}

func TestFromPatch(t *testing.T) {
	const patch = `diff --git a/a.go b/a.go
--- a/a.go
+++ b/a.go
@@ -1,6 +1,6 @@ func f() {
 one
-two
+++ b/two.go
 three
-four

+five
-six
\ No newline at end of file
+six
--- /dev/null
+++ b/new.go
@@ -0,0 +1 @@
+one
--- a/b.go
+++ b/b.go
@@ -2,1 +2,2 @@
 two
+three
`
	dir := t.TempDir()
	c, err := FromPatch(dir, patch)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][]int{"a.go": {2, 5, 6}, "b.go": {3}, "two.go": nil} {
		if got := addedLines(c, filepath.Join(dir, name)); !slices.Equal(got, want) {
			t.Errorf("%s: added lines %v, want %v", name, got, want)
		}
	}
	if !c.New(filepath.Join(dir, "new.go")) {
		t.Error("new.go is not new")
	}
}

func TestLatest(t *testing.T) {
	r := newRepo(t)
	expect := func(state string, want ...int) {
		t.Helper()
		c, err := Latest(t.Context(), filepath.Join(r.dir, "svc"), r.environ)
		if err != nil {
			t.Fatal(err)
		}
		if got := addedLines(c, filepath.Join(r.dir, "svc", "a.go")); !slices.Equal(got, want) {
			t.Errorf("%s: added lines %v, want %v", state, got, want)
		}
	}
	for _, words := range []string{"a b c", "A b c"} {
		r.write("svc/a.go", words)
		r.git("add", ".")
		r.git("commit", "-qm", words)
	}
	expect("clean", 1)
	r.write("notes.txt", "a")
	r.write("svc/a.go", "A B c")
	r.git("add", "svc")
	expect("staged, with an untracked file elsewhere", 1, 2)
	r.write("svc/a.go", "A B C")
	expect("unstaged", 3)
	r.git("checkout", "-q", "svc")
	r.write("svc/notes.txt", "a")
	expect("untracked")
}

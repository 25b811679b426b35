package project

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestReadmeExamples lints the README's wrong code, and checks the entry and the four findings that
// the README quotes. It then puts each repair in the place of its wrong code, and has -compare confirm it.
func TestReadmeExamples(t *testing.T) {
	dir := commitCopy(t, "test/project/testdata/readme")
	const bugs = 4
	quotes, code := samples(t, "README.md", "text"), samples(t, "README.md", "go")
	if len(quotes) != 2+bugs || len(code) != 1+2*bugs {
		t.Fatalf("got %d quotes and %d Go samples, want a test and its failure, an entry, and a finding, wrong code and a repair for %d bugs", len(quotes), len(code), bugs)
	}
	// The test and its failure need a server, so TestReadme in test/scaffold checks them.
	quotes, code = slices.Delete(quotes, 1, 2), slices.Delete(code, 1, 2)
	out, _ := runCommand(t, "-C", dir, "-cache=off", "./...")
	out = strings.ReplaceAll(out, " -C "+dir, "") // the README runs the command in the module
	for _, want := range quotes {
		if !strings.Contains(out, want) {
			t.Errorf("the run does not print\n%s\nbut\n%s", want, out)
		}
	}

	indented := func(code string) string { return strings.ReplaceAll(strings.TrimSpace(code), "\n", "\n\t") }
	for i, file := range []string{"receipts.go", "orders.go", "handlers.go", "handlers.go"} {
		replaceIn(t, filepath.Join(dir, file), indented(code[2*i]), indented(code[2*i+1]))
	}
	out, passed := runCommand(t, "-C", dir, "-cache=off", "-compare=HEAD")
	if !passed || strings.Count(out, "repaired: ") != bugs {
		t.Errorf("the repairs are not confirmed:\n%s", out)
	}
}

// TestAdoptingChange applies the diff in docs/linter/suppressing.md to the example service, and checks the finding that it quotes.
func TestAdoptingChange(t *testing.T) {
	dir := commitCopy(t, "examples/shop")
	from, to, _ := strings.Cut(strings.Trim(samples(t, "docs/linter/suppressing.md", "diff")[0], "-\n"), "\n+")
	replaceIn(t, filepath.Join(dir, "internal/orders/orders.go"), from, to)
	out, passed := runCommand(t, "-C", dir, "-cache=off", "-compare=HEAD", "./...")
	if want := samples(t, "docs/linter/suppressing.md", "text")[0]; passed || !strings.Contains(out, want) {
		t.Errorf("the run does not fail with\n%s\nbut prints\n%s", want, out)
	}
}

// samples returns the code blocks of a page that are in one language.
func samples(t *testing.T, page, language string) []string {
	var list []string
	for _, m := range codeBlock.FindAllStringSubmatch(pages(t)[page], -1) {
		if m[1] == language {
			list = append(list, m[2])
		}
	}
	return list
}

// commitCopy returns a new repository with the files of source and the dependencies of the example service.
func commitCopy(t *testing.T, source string) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(source)); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join("examples/shop", name))
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range []string{"init", "add .", "-c user.name=test -c user.email=test@example.org commit -m shop"} {
		git := exec.Command("git", strings.Fields(args)...)
		git.Dir = dir
		if out, err := git.CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v\n%s", args, err, out)
		}
	}
	return dir
}

func replaceIn(t *testing.T, file, from, to string) {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(text), from) {
		t.Fatalf("%s does not contain\n%s", file, from)
	}
	if err := os.WriteFile(file, []byte(strings.Replace(string(text), from, to, 1)), 0o666); err != nil {
		t.Fatal(err)
	}
}

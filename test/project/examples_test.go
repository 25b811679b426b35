package project

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestReadmeExamples lints the README's wrong code, and checks the three findings that the README
// quotes. It then puts each fix in the place of its wrong code, and has -compare confirm the fixes.
func TestReadmeExamples(t *testing.T) {
	dir := commitCopy(t, "test/project/testdata/readme")
	const bugs = 4
	quotes, code := samples(t, "README.md", "text"), samples(t, "README.md", "go")
	if len(quotes) != bugs || len(code) != 1+2*bugs {
		t.Fatalf("got %d quotes and %d Go samples, want a test, and a quote, wrong code and a fix for %d bugs", len(quotes), len(code), bugs)
	}
	// The last bug is shown by a test, which needs a server. TestReadme in test/scaffold checks its failure.
	quotes, code = quotes[:bugs-1], slices.Delete(code, 2*bugs-1, 2*bugs)
	out, _ := runCommand(t, "-C", dir, "-cache=off", "./...")
	out = strings.ReplaceAll(out, " -C "+dir, "") // the README runs the command in the module
	for _, want := range quotes {
		if !strings.Contains(out, want) {
			t.Errorf("the run does not print\n%s\nbut\n%s", want, out)
		}
	}

	indented := func(code string) string { return strings.ReplaceAll(strings.TrimSpace(code), "\n", "\n\t") }
	for i, file := range []string{"orders.go", "handlers.go", "handlers.go", "receipts.go"} {
		replaceIn(t, filepath.Join(dir, file), indented(code[2*i]), indented(code[2*i+1]))
	}
	out, passed := runCommand(t, "-C", dir, "-cache=off", "-compare=HEAD")
	if !passed || strings.Count(out, "repaired: ") != bugs {
		t.Errorf("the repairs are not confirmed:\n%s", out)
	}
}

// TestPullRequestExample applies the diff in docs/linter/pull-requests.md to the example service, and checks the finding that it quotes.
func TestPullRequestExample(t *testing.T) {
	dir := commitCopy(t, "examples/shop")
	from, to, _ := strings.Cut(strings.Trim(samples(t, "docs/linter/pull-requests.md", "diff")[0], "-\n"), "\n+")
	replaceIn(t, filepath.Join(dir, "internal/orders/orders.go"), from, to)
	out, passed := runCommand(t, "-C", dir, "-cache=off", "-compare=HEAD", "./...")
	if want := samples(t, "docs/linter/pull-requests.md", "text")[0]; passed || !strings.Contains(out, want) {
		t.Errorf("the run does not fail with\n%s\nbut prints\n%s", want, out)
	}
}

// TestRecipesAreRun checks that each Go sample of the recipes is code that the tests in test/delivery/recipes
// compile and run, and that the page shows each of those tests.
func TestRecipesAreRun(t *testing.T) {
	var source string
	for _, name := range []string{"shop.go", "recipes_test.go"} {
		text, err := os.ReadFile("test/delivery/recipes/" + name)
		if err != nil {
			t.Fatal(err)
		}
		source += string(text)
	}
	shown := samples(t, "docs/testing/recipes.md", "go")
	for _, sample := range shown {
		if !strings.Contains(source, sample) {
			t.Errorf("test/delivery/recipes does not contain\n%s", sample)
		}
	}
	const test = "func Test"
	if got, want := strings.Count(strings.Join(shown, ""), test), strings.Count(source, test); got != want {
		t.Errorf("the page shows %d tests, want %d", got, want)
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

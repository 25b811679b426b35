package example

import (
	"flag"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/result/example/exampletest"
)

var update = flag.Bool("update", false, "write excerpts.txtar, and the code in the rules' doc.go")

const (
	root = "../../.."
	// maxPlanLines keeps each excerpt of a plan on one screen.
	maxPlanLines = 24
)

// TestExcerptsAreFresh checks that plans and the rules' pages print exactly the excerpts that are
// marked below test/proof. Its README describes the marks.
func TestExcerptsAreFresh(t *testing.T) {
	unused := map[string]string{}
	err := filepath.WalkDir(root+"/test/proof", func(file string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(file) == ".go" {
			addExcerpts(t, unused, file, read(t, file))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range exampletest.Variants() {
		files, err := v.Render(root+"/test/proof/variants", exampletest.Right)
		if err != nil {
			t.Fatal(err)
		}
		own := map[string]string{} // several variants may have one broker half
		for name, text := range files {
			addExcerpts(t, own, name, text)
		}
		maps.Copy(unused, own)
	}
	take := func(name string) string {
		code := unused[name]
		if code == "" {
			t.Fatalf("no code below test/proof is marked as %s, or it is printed twice", name)
		}
		delete(unused, name)
		return code
	}

	archive := &txtar.Archive{Comment: []byte("Code generated from test/proof by make docs. DO NOT EDIT.\n")}
	for _, name := range printable() {
		code := take(name)
		code = strings.TrimRight(code, "\n") + "\n" // gofmt puts an empty line before the mark that follows a function
		if n := strings.Count(code, "\n"); n > maxPlanLines {
			t.Errorf("%s has %d lines", name, n)
		}
		archive.Files = append(archive.Files, txtar.File{Name: name, Data: []byte(code)})
	}
	for _, test := range Tests() {
		archive.Files = append(archive.Files, txtar.File{Name: test.excerpt(), Data: []byte(strings.TrimSpace(take(test.excerpt())) + "\n")})
	}
	compare(t, "excerpts.txtar", string(txtar.Format(archive)))

	pages, err := filepath.Glob(root + "/analyzers/*/doc.go")
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range pages {
		compare(t, page, withExcerpts(filepath.Base(filepath.Dir(page)), read(t, page), take))
	}
	for name := range unused {
		t.Errorf("nothing prints the excerpt %s", name)
	}
}

// printable returns the sorted names of the excerpts that [For] may choose.
func printable() []string {
	names := []string{"publisher/custom"}
	for _, name := range []string{"amqp", "jetstream", "result", "response", "right-pop", "left-pop", franzGo.name, kafkaGo.name, sarama.name} {
		names = append(names, "ack/"+name)
	}
	for _, b := range brokers {
		names = append(names, "publisher/"+b.name, "send/"+b.name)
	}
	for _, v := range exampletest.Variants() {
		for _, r := range []repair{
			newOutbox, "start", ownOutbox, relay, claim, condition, uniqueKey,
			byVersion, byStates, byTime, byVersion.asUpsert(), byStates.asUpsert(), byTime.asUpsert(),
		} {
			names = append(names, store{driver: v.Driver}.name(r, v.DB))
		}
	}
	return slices.Sorted(slices.Values(names))
}

// addExcerpts appends the marked regions of a file to the excerpts that they name. Regions may nest.
func addExcerpts(t *testing.T, excerpts map[string]string, file, source string) {
	t.Helper()
	type region struct {
		names  []string
		indent string
	}
	var open []region
	for line := range strings.Lines(source) {
		text := strings.TrimLeft(line, "\t")
		switch names, begins := strings.CutPrefix(text, "//example:begin "); {
		case begins:
			r := region{strings.Fields(names), strings.TrimSuffix(line, text)}
			open = append(open, r)
			for _, name := range r.names {
				if excerpts[name] != "" {
					excerpts[name] += "\n"
				}
			}
		case text == "//example:end\n":
			if len(open) == 0 {
				t.Fatalf("%s: an excerpt has no beginning", file)
			}
			open = open[:len(open)-1]
		default:
			for _, r := range open {
				for _, name := range r.names {
					excerpts[name] += strings.TrimPrefix(line, r.indent)
				}
			}
		}
	}
	if len(open) > 0 {
		t.Fatalf("%s: %v has no end", file, open[0].names)
	}
}

var (
	categoryStart = regexp.MustCompile(`^// ([a-z-]+): `)
	settingsStart = regexp.MustCompile(`^//\t[a-z]+:\n`)
)

// withExcerpts replaces each block of Go code in the page of a rule by the excerpt for its place:
// RULE in the introduction, or RULE/CATEGORY, with ":right" after "Instead," and ":wrong" otherwise.
func withExcerpts(rule, page string, excerpt func(name string) string) string {
	const emptyLine = "\n//\n"
	blocks := strings.Split(page, emptyLine)
	place := rule
	for i, block := range blocks {
		if m := categoryStart.FindStringSubmatch(block); m != nil {
			place = rule + "/" + m[1]
		}
		if !strings.Contains("\n"+block, "\n//\t") || settingsStart.MatchString(block) {
			continue
		}
		form := ":wrong"
		if strings.HasPrefix(blocks[i-1], "// Instead,") {
			form = ":right"
		}
		lines := strings.FieldsFunc(excerpt(place+form), func(r rune) bool { return r == '\n' })
		blocks[i] = "//\t" + strings.Join(lines, "\n//\t")
	}
	return strings.Join(blocks, emptyLine)
}

func read(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func compare(t *testing.T, file, want string) {
	t.Helper()
	if read(t, file) == want {
		return
	}
	if !*update {
		t.Errorf("%s is stale: run make docs", file)
	} else if err := os.WriteFile(file, []byte(want), 0o644); err != nil {
		t.Fatal(err)
	}
}

package catalog

import (
	"cmp"
	"fmt"
	"go/token"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint"
)

// An outcome is what a run says about a program that adds to a balance for each message.
type outcome string

const (
	reported outcome = "finding"
	gap      outcome = "gap"     // a site names something that was not read
	unknown  outcome = "unknown" // the write is undecided for another reason
	safe     outcome = "safe"
	silent   outcome = "silent"
)

// An idiom is a file of receives.txtar or routes.txtar.
type idiom struct {
	name string
	// want lists the acceptable outcomes.
	want     []outcome
	sections []string
}

// TestReceives checks each way to receive, and each route from three of them to a write. All
// programs are in one module, so that a consumer that is read could hide one that is not.
// Each has a twin with an inbox, which must not be reported.
func TestReceives(t *testing.T) {
	imports, receives := readIdioms(t, "testdata/receives.txtar")
	_, routes := readIdioms(t, "testdata/routes.txtar")
	template, dir := readFile(t, "testdata/receiver.tmpl"), newModule(t)
	want := map[string][]outcome{}
	for _, receive := range receives {
		takesAllRoutes := slices.Contains([]string{"amqp_range", "jetstream_consume", "kafkago_read"}, receive.name)
		for i, route := range routes {
			if i > 0 && !takesAllRoutes {
				break
			}
			name, src := receive.name+"-"+route.name, compose(template, imports, receive, route)
			want[name] = slices.Concat(receive.want, route.want)
			writeFile(t, filepath.Join(dir, name, "main.go"), src)
			writeFile(t, filepath.Join(dir, name+"-twin", "main.go"), strings.ReplaceAll(src, "//inbox ", ""))
		}
	}
	sites := map[string][]deliverylint.Site{}
	for _, s := range lint(t, dir).Sites {
		sites[programOf(s.Pos)] = append(sites[programOf(s.Pos)], s)
	}
	for name, acceptable := range want {
		if len(acceptable) == 0 {
			acceptable = []outcome{reported}
		}
		if got := outcomeOf(sites[name]); !slices.Contains(acceptable, got) {
			t.Errorf("%s: got %s, want one of %s", name, got, acceptable)
		}
		if outcomeOf(sites[name+"-twin"]) == reported {
			t.Errorf("%s: the twin is reported", name)
		}
	}
}

func outcomeOf(sites []deliverylint.Site) outcome {
	var write, unread outcome
	for _, s := range sites {
		switch {
		case s.Rule != "missinginbox":
		case s.Verdict == deliverylint.VerdictUnsafe:
			return reported
		case s.Verdict == deliverylint.VerdictUnknown:
			write = unknown
		default:
			write = cmp.Or(write, safe)
		}
		for _, why := range s.Reasons {
			switch why.Code {
			case "no-handler", "ack-mode-unresolved", "callee-unresolved":
				unread = gap
			}
		}
	}
	if write == safe {
		return safe
	}
	return cmp.Or(unread, write, silent)
}

// TestUnrelatedImports checks that importing a library without using it changes no verdict.
// Code without adapters, or with Redis as its only store, is the most sensitive to what is around it.
func TestUnrelatedImports(t *testing.T) {
	libraries := []string{
		"golang.org/x/sync/errgroup", "github.com/cenkalti/backoff/v4", "github.com/nats-io/nats.go/jetstream",
		"github.com/rabbitmq/amqp091-go", "github.com/segmentio/kafka-go", "github.com/nsqio/go-nsq",
		"github.com/redis/go-redis/v9", "gorm.io/gorm", "database/sql",
	}
	sources := []string{"../../plugin/testdata/sketches", "../../plugin/testdata/wholesketches", "testdata/redisonly"}
	for _, source := range sources {
		t.Run(filepath.Base(source), func(t *testing.T) {
			dir := newModule(t)
			files := copySources(t, source, dir)
			before := verdicts(lint(t, dir))
			if len(before) == 0 {
				t.Fatal("no sites")
			}
			random := rand.New(rand.NewPCG(1, 2))
			clause := regexp.MustCompile(`(?m)^package \w+`)
			for _, file := range files {
				imports := "$0" // on the same line, so that no site moves
				for _, i := range random.Perm(len(libraries))[:max(3, len(libraries)/len(files))] {
					imports += fmt.Sprintf("; import _ %q", libraries[i])
				}
				writeFile(t, file, clause.ReplaceAllString(readFile(t, file), imports))
			}
			if after := verdicts(lint(t, dir)); !slices.Equal(before, after) {
				t.Errorf("only without the imports: %q\nonly with them: %q", minus(before, after), minus(after, before))
			}
		})
	}
}

func minus(a, b []string) []string {
	return slices.DeleteFunc(slices.Clone(a), func(s string) bool { return slices.Contains(b, s) })
}

func verdicts(report deliverylint.Report) (list []string) {
	for _, s := range report.Sites {
		list = append(list, fmt.Sprint(s.Pos, " ", s.Rule, " ", s.Category, " ", s.Verdict))
	}
	return list
}

func readIdioms(t *testing.T, file string) (comment string, idioms []idiom) {
	archive := txtar.Parse([]byte(readFile(t, file)))
	for _, f := range archive.Files {
		words := strings.Fields(f.Name)
		x := idiom{name: words[0], sections: append(strings.Split(string(f.Data), "==\n"), "", "")}
		for _, word := range words[1:] {
			x.want = append(x.want, outcome(word))
		}
		idioms = append(idioms, x)
	}
	return string(archive.Comment), idioms
}

var (
	useOfBody  = regexp.MustCompile(`USE(\(.*?\))(;| \}|\n)`)
	importLine = regexp.MustCompile(`(?m)^import (\w+) .*\n`)
	qualifier  = regexp.MustCompile(`(\w+)\.[A-Z]`)
)

// compose returns the program that receives in one way and passes each body along a route.
func compose(template, imports string, receive, route idiom) string {
	loop := useOfBody.ReplaceAllString(receive.sections[0], "{ body := ${1}\n"+route.sections[0]+"}${2}")
	statements, declarations := route.sections[1]+loop, receive.sections[1]+route.sections[2]
	isUsed := map[string]bool{}
	for _, m := range qualifier.FindAllStringSubmatch(statements+declarations, -1) {
		isUsed[m[1]] = true
	}
	var used string
	for _, m := range importLine.FindAllStringSubmatch(imports, -1) {
		if isUsed[m[1]] {
			used += m[0]
		}
	}
	return strings.NewReplacer("IMPORTS", used, "STATEMENTS", statements, "DECLARATIONS", declarations).Replace(template)
}

// newModule returns the directory of an empty module that requires the libraries of the catalog.
func newModule(t *testing.T) string {
	dir := t.TempDir()
	moduleLine := regexp.MustCompile(`(?m)^module .*$`)
	requirements := moduleLine.ReplaceAllString(readFile(t, librariesDir+"/go.mod"), "")
	writeFile(t, filepath.Join(dir, "go.mod"), "module example.com/m\n"+requirements)
	writeFile(t, filepath.Join(dir, "go.sum"), readFile(t, librariesDir+"/go.sum"))
	return dir
}

// copySources copies the Go files below from, and returns their new names.
func copySources(t *testing.T, from, to string) (files []string) {
	err := fs.WalkDir(os.DirFS(from), ".", func(name string, _ fs.DirEntry, err error) error {
		if filepath.Ext(name) == ".go" {
			files = append(files, filepath.Join(to, name))
			writeFile(t, filepath.Join(to, name), readFile(t, filepath.Join(from, name)))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

func lint(t *testing.T, dir string) deliverylint.Report {
	t.Helper()
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{Dir: dir, Env: []string{"GOFLAGS=", "GOWORK=off"}, SkipPlans: true})
	if err != nil || len(report.Errors) > 0 {
		t.Fatal(err, report.Errors)
	}
	return report
}

func programOf(pos token.Position) string { return filepath.Base(filepath.Dir(pos.Filename)) }

func readFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := cmp.Or(os.MkdirAll(filepath.Dir(name), 0o777), os.WriteFile(name, []byte(text), 0o666)); err != nil {
		t.Fatal(err)
	}
}

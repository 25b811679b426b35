package scaffold_test

import (
	"encoding/json"
	"flag"
	"go/format"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var functions = flag.Int("functions", 30, "the number of functions that TestDifferential generates for each family and driver")

// testControlFlow generates functions of a family, and runs each for twelve inputs before and after
// the fix. The fix may decline any function, but must edit a sixth of them. With no fault, both programs must store,
// send and return the same.
func testControlFlow(t *testing.T, tool, postgres string, f family, d dialect, r *rand.Rand) {
	db, dsn := shopDatabase(t, d.db, postgres)
	flows := f.generate(r, d, *functions)
	dir := controlModule(t, d, flows)
	run(t, dir, nil, "go", "build", "-o", "before", ".")
	for _, args := range f.scaffolds {
		run(t, dir, nil, tool, strings.Fields("scaffold "+args+" -db "+d.db+" -driver "+d.driver)...)
	}
	report := lint(tool, dir, "-plan", "-fix", "-unsafe-fixes", "./...")
	run(t, dir, nil, "go", "build", "-o", "after", ".")
	for _, problem := range regexp.MustCompile(`.*\n.*would not (compile|build).*`).FindAllString(report, -1) {
		t.Errorf("a fix is faulty: %s", problem)
	}
	var names []string
	fixed, texts := 0, map[string]string{}
	for _, flow := range flows {
		names, texts[flow.name] = append(names, flow.name), read(t, filepath.Join(dir, flow.name+".go"))
		if regexp.MustCompile(f.fixed).MatchString(texts[flow.name]) {
			fixed++
		}
	}
	if t.Logf("%d of %d functions are fixed", fixed, len(flows)); fixed < len(flows)/6 {
		t.Errorf("that is too few:\n%s", report)
	}

	migrations, err := filepath.Glob(filepath.Join(dir, "*", "*.up.sql"))
	must(t, err)
	for _, file := range append(migrations, filepath.Join(dir, "schema.sql")) {
		_, err := db.Exec(strings.ReplaceAll(read(t, file), "CREATE TABLE orders", "CREATE TABLE IF NOT EXISTS orders"))
		must(t, err)
	}
	repeated := names
	if f.handles {
		repeated = nil
	}
	before := byInput(t, runFlows(t, filepath.Join(dir, "before"), db, dsn, names, repeated))
	after := byInput(t, runFlows(t, filepath.Join(dir, "after"), db, dsn, names, repeated))
	differs := map[string]bool{}
	for _, id := range slices.Sorted(maps.Keys(before)) {
		name, _, _ := strings.Cut(id, "-")
		was, is := before[id], after[id]
		isUndone := f.handles && was.result == is.result && !strings.HasPrefix(was.result, "<nil>")
		if was != is && !isUndone && !differs[name] {
			differs[name] = true
			t.Errorf("%s differs:\nbefore %+v\nafter  %+v\n%s", id, was, is, texts[name][strings.Index(texts[name], "func "):])
		}
	}
	t.Logf("%d functions differ", len(differs))
}

// An inputOutcome is what a function has returned, stored and sent for one input.
type inputOutcome struct{ result, rows, messages string }

var inputID = regexp.MustCompile(`f\d+-\d+`)

func byInput(t *testing.T, o flowOutcome) map[string]inputOutcome {
	var results map[string]string
	must(t, json.Unmarshal([]byte(o.errors), &results))
	join := func(list []string) map[string]string {
		joined := map[string]string{}
		for _, text := range list {
			joined[inputID.FindString(text)] += text + " "
		}
		return joined
	}
	outcomes, rows, messages := map[string]inputOutcome{}, join(o.rows), join(o.messages)
	for id, result := range results {
		outcomes[id] = inputOutcome{result, rows[id], messages[id]}
	}
	return outcomes
}

var keepControl = flag.String("keep", "", "also write the fixed programs of TestDifferential to this directory")

// controlModule writes a program with one file for each function.
func controlModule(t *testing.T, d dialect, flows []flow) string {
	dir := module(t)
	if *keepControl != "" {
		t.Cleanup(func() { must(t, os.CopyFS(filepath.Join(*keepControl, t.Name()), os.DirFS(dir))) })
	}
	write(t, filepath.Join(dir, ".deliverylint.yml"), unordered+"messages: {example.com/written.Event: {id: ID}}\n")
	install(t, dir, "differential/control.go")
	install(t, filepath.Join(dir, "bus"), "differential/bus.go")
	install(t, filepath.Join(dir, "bus"), "differential/subjects.go")
	const service = "\n\ntype Service struct {\ndb POOL\nevents *bus.Bus\nmu sync.Mutex\n}\n"
	header := "import \"sync\"\nimport \"example.com/written/bus\"\n" + d.header
	files := map[string]string{"service.go": d.spellAll(flowFile(header, service+controlHelpers))}
	for _, f := range flows {
		imports := driverImport(f.code)
		for name, path := range map[string]string{"log.": "log", "http.": "net/http"} {
			if strings.Contains(f.code, name) {
				imports += "import \"" + path + "\"\n"
			}
		}
		files[f.name+".go"] = flowFile(imports, f.code)
	}
	writeProgram(t, dir, d, files)
	return dir
}

// driverImport returns the import of the driver that code mentions, or "".
func driverImport(code string) string {
	for name, path := range map[string]string{"pgx.": "github.com/jackc/pgx/v5", "gorm.": "gorm.io/gorm", "sqlx.": "github.com/jmoiron/sqlx"} {
		if strings.Contains(code, name) {
			return "import \"" + path + "\"\n"
		}
	}
	return ""
}

// writeProgram formats and writes Go files, and adds their schema.
func writeProgram(t *testing.T, dir string, d dialect, files map[string]string) {
	for name, text := range files {
		formatted, err := format.Source([]byte(text))
		if err != nil {
			t.Fatalf("%v:\n%s", err, text)
		}
		write(t, filepath.Join(dir, name), string(formatted))
	}
	schema := "CREATE TABLE orders (id varchar(20) PRIMARY KEY);\nCREATE TABLE accounts (id varchar(20) PRIMARY KEY, n int);\nCREATE TABLE entries (id varchar(30));\n"
	if d.db == "postgres" {
		schema += "CREATE TABLE seats (id varchar(20) UNIQUE DEFERRABLE INITIALLY DEFERRED);\n"
	}
	write(t, filepath.Join(dir, "schema.sql"), schema)
}

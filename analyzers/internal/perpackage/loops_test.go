package perpackage_test

import (
	"bytes"
	"fmt"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/nogo"
)

// client is a package that passes its functions to package feed. If clear is a handler, a redelivery
// repairs its dual write. If count is one, a redelivery repeats its increment.
const client = `package %s

import (
	"context"
	"database/sql"

	"github.com/segmentio/kafka-go"

	"example.org/testdata/%[1]s/feed"
)

var (
	db  *sql.DB
	out *kafka.Writer
)

func clear(ctx context.Context, bay []byte) error {
	if _, err := db.ExecContext(ctx, "DELETE FROM pallets WHERE bay = $1", string(bay)); err != nil {
		return err
	}
	return out.WriteMessages(ctx, kafka.Message{Topic: "cleared", Key: bay})
}

func count(ctx context.Context, bay []byte) error {
	_, err := db.ExecContext(ctx, "UPDATE bays SET pallets = pallets + 1 WHERE id = $1", string(bay))
	return err
}

func Serve(ctx context.Context, s feed.Source) {
	%s
}

%s
`

// A handlerForm is a way to spell the two handlers of a client.
type handlerForm struct{ clear, count, decls string }

var (
	funcForms = map[string]handlerForm{
		"named": {"clear", "count", ""},
		"literal": {
			"func(ctx context.Context, b []byte) error { return clear(ctx, b) }",
			"func(ctx context.Context, b []byte) error { return count(ctx, b) }", "",
		},
		"method": {"(&bays{}).clear", "(&bays{}).count", `type bays struct{}
func (*bays) clear(ctx context.Context, b []byte) error { return clear(ctx, b) }
func (*bays) count(ctx context.Context, b []byte) error { return count(ctx, b) }`},
	}
	interfaceForms = map[string]handlerForm{
		"value": {"clearer{}", "&counter{}", `type (clearer struct{}; counter struct{})
func (clearer) For(feed.Source) {}
func (*counter) For(feed.Source) {}
func (clearer) Handle(ctx context.Context, b []byte) error { return clear(ctx, b) }
func (*counter) Handle(ctx context.Context, b []byte) error { return count(ctx, b) }`},
		"adapter": {"feed.Func(clear)", "feed.Func(count)", ""},
	}
)

// loopModule returns a module with a client and a package feed for each loop of testdata/loops.txtar
// and each form of handler, and the categories that each client must get.
func loopModule(t *testing.T) (module string, want map[string][]string) {
	data, err := os.ReadFile("testdata/loops.txtar")
	if err != nil {
		t.Fatal(err)
	}
	loops := txtar.Parse(data).Files
	common, want := string(loops[0].Data), map[string][]string{}
	for _, loop := range loops[1:] {
		name, categories, _ := strings.Cut(loop.Name, ":")
		use, code, _ := strings.Cut(string(loop.Data), "\n")
		forms := funcForms
		if strings.Contains(code, "h Handler") {
			forms = interfaceForms
		}
		for formName, form := range forms {
			pkg := name + "_" + formName
			serve := strings.NewReplacer("CLEAR", form.clear, "COUNT", form.count).Replace(use)
			module += fmt.Sprintf("-- %s/client.go --\n%s", pkg, fmt.Sprintf(client, pkg, serve, form.decls))
			module += fmt.Sprintf("-- %s/feed/feed.go --\n%s%s", pkg, common, code)
			want[pkg] = strings.Fields(categories)
		}
	}
	return module, want
}

func set(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// TestSlowImportedLoops checks that the client of an imported loop gets the same findings from nogo as from the command.
func TestSlowImportedLoops(t *testing.T) {
	module, want := loopModule(t)
	res := loadModule(t, module)
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{})
	if err != nil {
		t.Fatal(err)
	}
	ofCommand := map[string][]string{}
	for _, f := range report.Findings {
		pkg := filepath.Base(filepath.Dir(f.Pos.Filename))
		ofCommand[pkg] = append(ofCommand[pkg], f.Category)
	}

	run := func() (categories map[string][]string, facts map[*types.Package][]byte) {
		categories, facts = map[string][]string{}, map[*types.Package][]byte{}
		for _, p := range res.Packages {
			d := &driver{t: t, fset: res.Fset, complete: asNogo, facts: facts}
			d.run(nogo.Analyzer, p, map[*analysis.Analyzer]any{})
			for _, place := range places(d.diagnostics) {
				_, category, _ := strings.Cut(place, "/")
				categories[p.Types.Name()] = append(categories[p.Types.Name()], category)
			}
		}
		return categories, facts
	}
	ofNogo, facts := run()
	for _, pkg := range slices.Sorted(maps.Keys(want)) {
		var inClient, ofLoop []string
		for _, category := range want[pkg] {
			switch bare := strings.Trim(category, "[]+"); {
			case category[0] == '+':
				ofLoop = append(ofLoop, bare)
			case category[0] != '[', slices.Contains(ofCommand[pkg], bare):
				inClient = append(inClient, bare)
			}
		}
		if !slices.Equal(set(ofCommand[pkg]), set(inClient)) || !slices.Equal(set(ofNogo[pkg]), set(slices.Concat(inClient, ofLoop))) {
			t.Errorf("%s: the command reports %q and nogo %q, want %q", pkg, ofCommand[pkg], ofNogo[pkg], want[pkg])
		}
	}
	if _, again := run(); !maps.EqualFunc(facts, again, bytes.Equal) {
		t.Error("a second run gives other facts")
	}
}

// TestLoopPrograms checks the findings of nogo in testdata/programs.txtar. A package that is not listed has none.
func TestLoopPrograms(t *testing.T) {
	want := map[string][]string{
		"bug_also_http/app":        {"dual-write"},
		"bug_async/app":            {"dual-write", "on-failure"},
		"bug_check/app":            {"record-outside-tx"},
		"bug_given_middleware/app": {"no-dedupe"},
		"bug_injected_codec/app":   {"no-dedupe"},
		"bug_injected_logger/app":  {"no-dedupe"},
		"bug_local_router/app":     {"dual-write"},
		"bug_plain/app":            {"no-dedupe"},
		"bug_shared_span/app":      {"dual-write"},
		"bug_span_in_feed/app":     {"dual-write"},
		"bug_state/app":            {"unguarded"},
		"bug_swallow/app":          {"dual-write", "on-failure"},
		"bug_swallow/feed":         {"on-failure"},

		// Known misses: a handler is not checked as the ordinary code of an importer that also calls it.
		"bug_also_http_elsewhere/app": nil,
		"bug_http_elsewhere_sync/app": nil,
		// A known miss: only main registers the handler.
		"bug_wired_in_main/app": nil,
		// A known false alarm: the loop does not see what keeps its failed messages.
		"ok_injected_dlq/feed": {"on-failure"},
	}
	module, err := os.ReadFile("testdata/programs.txtar")
	if err != nil {
		t.Fatal(err)
	}
	res, facts := loadModule(t, string(module)), map[*types.Package][]byte{}
	for _, p := range res.Packages {
		d := &driver{t: t, fset: res.Fset, complete: asNogo, facts: facts}
		d.run(nogo.Analyzer, p, map[*analysis.Analyzer]any{})
		var got []string
		for _, place := range places(d.diagnostics) {
			_, category, _ := strings.Cut(place, "/")
			got = append(got, category)
		}
		pkg := strings.TrimPrefix(p.Path, "example.org/testdata/")
		if !slices.Equal(set(got), want[pkg]) {
			t.Errorf("%s: nogo reports %q, want %q", pkg, d.diagnostics, want[pkg])
		}
		delete(want, pkg)
	}
	for pkg := range want {
		t.Errorf("there is no package %s", pkg)
	}
}

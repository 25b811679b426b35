package perpackage_test

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/analysis"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/analyzers/publishoutsidetx"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/nogo"
)

func loadLibrary(t *testing.T) *load.Result {
	archive, err := os.ReadFile("testdata/library.txtar")
	if err != nil {
		t.Fatal(err)
	}
	return loadModule(t, string(archive))
}

// defaultRules returns the analyzers of the rules that are on by default.
func defaultRules() []*analysis.Analyzer {
	return slices.DeleteFunc(allRules(), func(a *analysis.Analyzer) bool {
		return slices.Contains([]string{"publishunkeyed", "effectunkeyed", "poisonretry"}, a.Name)
	})
}

// places returns the sorted places and categories of diagnostics.
func places(diagnostics []string) (list []string) {
	for _, d := range diagnostics {
		list = append(list, strings.Join(strings.Fields(d)[:2], " "))
	}
	slices.Sort(list)
	return list
}

const (
	fine      = "fines.go:12 missinginbox/no-dedupe"
	loan      = "loans.go:12 missinginbox/no-dedupe"
	refund    = "refunds.go:16 missinginbox/no-dedupe"
	notice    = "notices.go:11 publishoutsidetx/before-write"
	enrolment = "desk.go:16 publishoutsidetx/dual-write"
	comment   = "desk.go:21 deliverylint/directive"
)

// TestNogoReadsOnlyGoFiles checks that a sandbox changes no result, and that the command has each of them.
func TestNogoReadsOnlyGoFiles(t *testing.T) {
	res := loadLibrary(t)
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{})
	if err != nil {
		t.Fatal(err)
	}
	var ofCommand []string
	for _, f := range report.Findings {
		ofCommand = append(ofCommand, fmt.Sprintf("%s:%d %s/%s", filepath.Base(f.Pos.Filename), f.Pos.Line, f.Rule, f.Category))
	}
	if slices.Sort(ofCommand); !slices.Equal(ofCommand, []string{comment, fine, loan, refund}) {
		t.Errorf("the command reports %q", ofCommand)
	}
	if got := places(lint(t, res, asVet, defaultRules()...)); !slices.Equal(got, []string{fine, loan, refund}) {
		t.Errorf("a driver with access to files reports %q", got)
	}

	run := func() [][]string {
		return [][]string{lint(t, res, asNogo, defaultRules()...), lint(t, res, asNogo, nogo.Analyzer), lint(t, res, asVet, nogo.Analyzer)}
	}
	inTree := run()
	for i, want := range [][]string{{fine}, {comment, fine}, {comment, fine}} {
		if got := places(inTree[i]); !slices.Equal(got, want) {
			t.Errorf("run %d reports %q, want %q", i, got, want)
		}
	}
	err = filepath.WalkDir(".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(name) == ".go" {
			return err
		}
		return os.Remove(name)
	})
	if err != nil {
		t.Fatal(err)
	}
	if inSandbox := run(); !slices.EqualFunc(inTree, inSandbox, slices.Equal) {
		t.Errorf("in the tree:\n%q\nwith only the Go files:\n%q", inTree, inSandbox)
	}
}

func TestFlagAddsCategories(t *testing.T) {
	res := loadLibrary(t)
	for also, want := range map[string][]string{
		"": nil, "dual-write": nil, "before-write": {notice}, "dual-write, publishoutsidetx/before-write": {notice}, "all": {notice},
	} {
		a := publishoutsidetx.New(publishoutsidetx.Analyzer.Requires[0])
		if err := a.Flags.Set("also", also); err != nil {
			t.Fatal(err)
		}
		if got := places(lint(t, res, asNogo, a)); !slices.Equal(got, want) {
			t.Errorf("also=%s: got %q, want %q", also, got, want)
		}
		if a.Flags.Set("also", "no-dedupe") == nil {
			t.Error("the flag takes a category of another rule")
		}
	}
}

func TestListedRuleReports(t *testing.T) {
	const parcels = `-- parcels/parcels.go --
package parcels

import (
	"encoding/json"

	amqp "github.com/rabbitmq/amqp091-go"
)

func Consume(ch *amqp.Channel) {
	ch.QueueDeclare("parcels", true, false, false, false, nil)
	deliveries, _ := ch.Consume("parcels", "", false, false, false, false, nil)
	for d := range deliveries {
		var weight int
		if err := json.Unmarshal(d.Body, &weight); err != nil {
			d.Reject(true)
			continue
		}
		d.Ack(false)
	}
}
`
	isOptional := func(d string) bool { return strings.Contains(d, " poisonretry/") }
	if got := lint(t, loadModule(t, parcels), asVet, allRules()...); !slices.ContainsFunc(got, isOptional) {
		t.Errorf("a rule that is off by default is silent although it is listed: %q", got)
	}
}

func TestNogoSettings(t *testing.T) {
	res := loadLibrary(t)
	set := func(text string) error { return nogo.Analyzer.Flags.Set("settings", text) }
	defer func() { _ = set("") }() // the default cannot fail
	for text, want := range map[string][]string{
		"rules: {missinginbox: off, deliverylint: off}":                nil,
		"rules:\n  publishoutsidetx/before-write: on\n":                {comment, fine, notice},
		"paths: {exclude: [fines]}":                                    {comment},
		"paths: {disable: {missinginbox: ['**/fines.go']}}":            {comment},
		"functions: {example.org/testdata/desk.Ring: {kind: publish}}": {enrolment, comment, fine},
	} {
		if err := set(text); err != nil {
			t.Fatal(err)
		}
		if got := places(lint(t, res, asNogo, nogo.Analyzer)); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
	if err := set("rules:\n  missing: off\n"); err == nil || !strings.HasPrefix(err.Error(), "settings:2") {
		t.Errorf("an unknown rule gives the error %v", err)
	}

	if err := set("functions: {desk.Ring: {kind: publish}}"); err != nil {
		t.Fatal(err)
	}
	desk := slices.IndexFunc(res.Packages, func(p *load.Package) bool { return p.Types.Name() == "desk" })
	if _, err := nogo.Analyzer.Run(&analysis.Pass{Pkg: res.Packages[desk].Types}); err == nil || !strings.Contains(err.Error(), "write example.org/testdata/desk.Ring") {
		t.Errorf("a short name gives the error %v", err)
	}
}

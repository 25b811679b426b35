package analyzers_test

import (
	"flag"
	"fmt"
	"go/token"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

var renamedModules = flag.String("modules", "", "run TestSlowRenaming on these `directories`, separated as in PATH")

// A naming holds a pattern for all identifiers, and a name for all packages.
type naming struct{ pattern, pkg string }

// The first naming is neutral. The others have words of package heuristic where its rules look for them.
var namings = []naming{
	{"Zeta%d", "zeta"},
	{"RegisterProcessOnceLock%dCreatedRepository", "inbox"},
	{"GetMetricsMigrateCache%dAuditLog", "cache"},
	{"MarkSentDeadLetterResendMailThrottleLeader%dDeletedNotification", "seed"},
}

// foundByName lists the functions in which a name is the only evidence for a finding, because it tells
// what the code does not.
var foundByName = []string{
	"routes.(*API).notify",          // who sends the request
	"records.(*WalletStore).Repeat", // that Redis is no cache
	"outbox.WrongMarksFirst",        // which collection it is given
	"outbox.WrongMarksFailure",
	"announced.(*Depot).Discard", // that the message announces the delete
	"items.(*Wills).Delete",
	"wrong.(*Harbour).Close",
}

// besideUnreadCode lists the test programs in which a new name rightly changes a guess about unread code.
var besideUnreadCode = []string{
	"publishoutsidetx/ifacenoimpl/",     // interfaces whose methods have namesakes with a body
	"publishoutsidetx/right/replies.go", // SQL scripts
	"assignstate/inprocess/",            // the callers of a function that only looks like a handler
}

// TestSlowRenaming checks that no finding disappears if the code that is read gets other names.
func TestSlowRenaming(t *testing.T) {
	if *renamedModules != "" {
		for _, dir := range filepath.SplitList(*renamedModules) {
			t.Run(filepath.Base(dir), func(t *testing.T) { testRenaming(t, dir, "./...", analyzers.All()...) })
		}
		return
	}
	for _, rule := range analyzers.All() {
		if rule.Name != "requirements" { // it needs settings, which name functions
			t.Run(rule.Name, func(t *testing.T) { testRenaming(t, "../analysistest/testdata", "./"+rule.Name+"/...", rule) })
		}
	}
}

func testRenaming(t *testing.T, dir, pattern string, rules ...analyzers.Rule) {
	cat, err := catalog.Builtin()
	if err != nil {
		t.Fatal(err)
	}
	res, err := load.Load(t.Context(), load.Config{
		Dir: dir, Patterns: []string{pattern}, Env: []string{"GOFLAGS=", "GOWORK=off"}, Bodies: engine.NeedsBodies(cat),
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Errors) > 0 {
		t.Fatal(res.Errors[0])
	}
	sitesOf := func(res *load.Result) (sites []verdict.Result) {
		prog, failures := engine.BuildIn(nil, res.Fset, engine.Units(res, false), res.Types, res.Imports, cat)
		if len(failures) > 0 {
			t.Fatal(failures)
		}
		for _, rule := range rules {
			pass := check.NewPass(rule.Name, prog)
			rule.Run(pass)
			sites = append(sites, pass.Results()...)
		}
		return sites
	}
	// A finding with the code FindingByName says itself that a name stands in for unread code.
	findings := slices.DeleteFunc(sitesOf(res), func(s verdict.Result) bool {
		return s.Reasons[0].Code != verdict.Finding || slices.Contains(foundByName, path.Base(s.Package)+"."+s.Function)
	})
	r := newRenamer(res)
	for i, to := range namings {
		sites := sitesOf(r.rename(t, to))
		for _, f := range findings {
			if isReported, reasons := verdictsAt(f, sites); !isReported {
				t.Errorf("%s:%d: %s/%s is lost in package %s: %q", f.Site.Filename, f.Site.Line, f.Rule, f.Category, to.pkg, reasons)
			}
		}
		if i == 0 { // no word may hide what is found without any, whatever its evidence
			findings = slices.DeleteFunc(sites, func(s verdict.Result) bool {
				return s.Verdict != verdict.Unsafe || slices.ContainsFunc(besideUnreadCode, func(part string) bool { return strings.Contains(filepath.ToSlash(s.Site.Filename), part) })
			})
		}
	}
	t.Logf("%d findings", len(findings))
}

// verdictsAt reports whether sites has the finding f, and otherwise what it says instead. A name
// may move a finding along its call chain, as out of a repository.
func verdictsAt(f verdict.Result, sites []verdict.Result) (isReported bool, reasons []string) {
	passes := func(s verdict.Result, at token.Position) bool {
		isAt := func(pos token.Position) bool { return pos.Line == at.Line && pos.Filename == at.Filename }
		return isAt(s.Site) || slices.ContainsFunc(s.Calls, isAt)
	}
	for _, s := range sites {
		switch {
		case s.Rule != f.Rule, !passes(s, f.Site) && !passes(f, s.Site):
		case s.Verdict == verdict.Unsafe:
			return true, nil
		default:
			reasons = append(reasons, fmt.Sprint(s.Reasons[0].ID(), " ", s.Reasons[0].Case, " ", s.Reasons[0].Detail))
		}
	}
	return false, reasons
}

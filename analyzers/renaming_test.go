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
	{"GetMockMetricsMigrateCache%dAuditLog", "cache"},
	{"MarkSentDeadLetterResendMailThrottleLeader%dDeletedNotification", "seed"},
}

// foundByName lists the functions in which a name is the only evidence for a finding, because it tells
// what the code does not. Without the name, the site must be unknown.
var foundByName = []string{
	"records.(*WalletStore).Repeat", // that Redis is no cache
	"announced.(*Depot).Discard",    // that the message announces the delete
	"items.(*Wills).Delete",
	"wrong.(*Harbour).Close",
}

// checkedByName lists the functions that are no site without their name.
var checkedByName = []string{
	"routes.(*API).notify",   // it could as well serve a signed link
	"outbox.WrongMarksFirst", // no caller shows which collection it is given
	"outbox.WrongMarksFailure",
}

func functionOf(s verdict.Result) string { return path.Base(s.Package) + "." + s.Function }

// besideUnreadCode lists the test programs in which a new name rightly changes a guess about unread code.
var besideUnreadCode = []string{
	"publishoutsidetx/right/replies.go", // SQL scripts
	"publishoutsidetx/standins/",        // whether a store in memory is used in production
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
		prog, failures := engine.BuildIn(nil, res, engine.Units(res, false), cat)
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
		return s.Reasons[0].Code != verdict.Finding || slices.Contains(checkedByName, functionOf(s))
	})
	r := newRenamer(res)
	for i, to := range namings {
		sites := sitesOf(r.rename(t, to))
		for _, f := range findings {
			switch got, reasons := verdictAt(f, sites); {
			case got == verdict.Unsafe:
			case got == verdict.Unknown && slices.Contains(foundByName, functionOf(f)):
			default:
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

// verdictAt returns the worst verdict of sites for the finding f, and what they say instead. A name
// may move a finding along its call chain, as out of a repository.
func verdictAt(f verdict.Result, sites []verdict.Result) (worst verdict.Verdict, reasons []string) {
	worst = verdict.Safe
	passes := func(s verdict.Result, at token.Position) bool {
		isAt := func(pos token.Position) bool { return pos.Line == at.Line && pos.Filename == at.Filename }
		return isAt(s.Site) || slices.ContainsFunc(s.Calls, isAt)
	}
	for _, s := range sites {
		switch {
		case s.Rule != f.Rule, !passes(s, f.Site) && !passes(f, s.Site):
		case s.Verdict == verdict.Unsafe:
			return verdict.Unsafe, nil
		default:
			if s.Verdict == verdict.Unknown {
				worst = s.Verdict
			}
			reasons = append(reasons, fmt.Sprint(s.Reasons[0].ID(), " ", s.Reasons[0].Case, " ", s.Reasons[0].Detail))
		}
	}
	return worst, reasons
}

package stores

import (
	"cmp"
	"flag"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
)

var keep = flag.String("keep", "", "write the programs to this new `directory`")

// rules holds the rules that may report the bugs of each operation.
var rules = map[string][]string{
	"add":         {"missinginbox"},
	"insert":      {"missinginbox"},
	"insert-many": {"missinginbox"},
	"overwrite":   {"assignstate"},
	"check":       {"checkthenact"},
	"claim":       {"missinginbox", "checkthenact"},
}

// scriptsWrite confirms the guess that a Redis script writes. Together, the programs make a large module.
const scriptsWrite = `guesses:
  (github.com/redis/go-redis/v9.Script).Run: confirmed
  (github.com/redis/go-redis/v9.cmdable).Eval: confirmed
  (github.com/redis/go-redis/v9.cmdable).EvalSha: confirmed
`

// TestConformance checks that each bug is reported, or unknown where its idiom says so, and that no twin
// is reported.
func TestConformance(t *testing.T) {
	dir := cmp.Or(*keep, t.TempDir())
	idioms := writeModule(t, dir)
	write(t, filepath.Join(dir, ".deliverylint.yml"), scriptsWrite)
	report, err := deliverylint.Run(t.Context(), deliverylint.Config{
		Dir: dir, Env: []string{"GOWORK=off"}, Enable: []string{"missinginbox", "assignstate", "checkthenact"},
		SkipPlans: true,
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, err := range report.Errors {
		t.Error(err)
	}
	sites := map[string][]deliverylint.Site{}
	for _, s := range report.Sites {
		sites[path.Base(s.Package)] = append(sites[path.Base(s.Package)], s)
	}
	for _, x := range idioms {
		want, judges := deliverylint.VerdictUnsafe, rules[x.operation]
		if x.isUnknown {
			want = deliverylint.VerdictUnknown
		}
		if x.isUnknown && x.operation == "check" { // then the doubt is at the write
			judges = rules["claim"]
		}
		if got, why := worst(sites[x.bug], judges); got != want {
			t.Errorf("%s/%s: the bug in %s is %s, want %s: %s", x.library, x.name, x.bug, got, want, why)
		}
		if x.operation != "overwrite" {
			judges = rules["claim"]
		}
		if got, why := worst(sites[x.twin], judges); got == deliverylint.VerdictUnsafe {
			t.Errorf("%s/%s: the twin in %s is reported: %s", x.library, x.name, x.twin, why)
		}
	}
}

// worst returns the worst verdict that the rules give to sites, and all of their reasons.
func worst(sites []deliverylint.Site, rules []string) (deliverylint.Verdict, string) {
	order := []deliverylint.Verdict{
		"silent", deliverylint.VerdictSafe, deliverylint.VerdictUnknown, deliverylint.VerdictUnsafe,
	}
	rank := 0
	var reasons []string
	for _, s := range sites {
		if slices.Contains(rules, s.Rule) {
			rank = max(rank, slices.Index(order, s.Verdict))
			reasons = append(reasons, cmp.Or(s.Category, string(s.Reasons[0].Code)))
		}
	}
	return order[rank], strings.Join(reasons, ", ")
}

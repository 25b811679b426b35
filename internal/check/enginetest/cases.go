package enginetest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
)

// Cases runs a subtest for each file of an archive, which holds two programs as for [Twins]. They
// are built as by [Build]. The name of a file ends in the weakest verdict that the rule must give
// in each program: safe, unknown, the category of a finding, or none if the rule has no site.
//
//	-- versionGuard: safe ~ unguarded --
func Cases(t *testing.T, file, rule string, run func(*check.Pass)) {
	archive, programs := readTwins(t, file)
	for i, f := range archive.Files {
		name, expected, _ := strings.Cut(f.Name, ": ")
		t.Run(name, func(t *testing.T) {
			want := strings.Split(expected, " ~ ")
			if len(want) != 2 {
				t.Fatalf("%s: want a heading of the form -- name: verdict ~ verdict --", file)
			}
			for n, side := range []string{"a", "b"} {
				pass := check.NewPass(rule, Build(t, programs[fmt.Sprint(side, i)]).Result)
				run(pass)
				if got, why := weakestVerdict(pass.Results()); got != want[n] {
					t.Errorf("program %d: got %s %v, want %s", n+1, got, why, want[n])
				}
			}
		})
	}
}

// weakestVerdict returns the verdict of the least safe site as [Cases] spells it, and its reasons.
func weakestVerdict(sites []verdict.Result) (string, []verdict.Reason) {
	name, why := "none", []verdict.Reason(nil)
	for _, site := range sites {
		switch {
		case site.Verdict == verdict.Unsafe:
			return site.Category, site.Reasons
		case site.Verdict == verdict.Unknown, why == nil:
			name, why = site.Verdict.String(), site.Reasons
		}
	}
	return name, why
}

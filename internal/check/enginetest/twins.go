package enginetest

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
)

// Twins tests that a rule calls each correct program of an archive safe, and none of the wrong ones.
//
// The comment of the archive is a program. Each file adds declarations, which replace its one-line
// functions of the same names. <<a~b>> is a in the correct program and b in the wrong one, and NAME
// keeps their tables apart. The correct program may be unknown if the file's name ends in "(unproven)".
// The wrong one may be unknown unless the name starts with "reported:".
func Twins(t *testing.T, file, rule string, run func(*check.Pass)) {
	archive, programs := readTwins(t, file)
	pass := check.NewPass(rule, BuildModule(t, "", programs))
	pass.SkipOptional = true
	run(pass)
	type key struct {
		program string
		verdict verdict.Verdict
	}
	reasons := map[key][]string{}
	for _, r := range pass.Results() {
		k := key{path.Base(r.Package), r.Verdict}
		reasons[k] = append(reasons[k], r.Function+": "+r.Reasons[0].ID())
	}
	for i, f := range archive.Files {
		correct := func(v verdict.Verdict) []string { return reasons[key{fmt.Sprint("a", i), v}] }
		wrong := func(v verdict.Verdict) []string { return reasons[key{fmt.Sprint("b", i), v}] }
		isProven := correct(verdict.Safe) != nil && correct(verdict.Unknown) == nil
		if correct(verdict.Unsafe) != nil {
			t.Errorf("%s: the correct program is reported: %q", f.Name, correct(verdict.Unsafe))
		} else if !isProven && !strings.HasSuffix(f.Name, "(unproven)") {
			t.Errorf("%s: the correct program is unknown: %q", f.Name, correct(verdict.Unknown))
		}
		if wrong(verdict.Unsafe) == nil && wrong(verdict.Unknown) == nil {
			t.Errorf("%s: the wrong program is safe: %q", f.Name, wrong(verdict.Safe))
		} else if wrong(verdict.Unsafe) == nil && strings.HasPrefix(f.Name, "reported:") {
			t.Errorf("%s: the wrong program is unknown: %q", f.Name, wrong(verdict.Unknown))
		}
	}
}

// Reasons tests the weakest reason that a rule gives in each program of an archive. The archive is
// as for [Twins], but each name ends in what is expected of the two programs: a reason code, and
// perhaps a part of its detail.
//
//	-- two topics: order-assumed ~ finding share no order --
func Reasons(t *testing.T, file, settings, rule string, run func(*check.Pass)) {
	archive, programs := readTwins(t, file)
	pass := check.NewPass(rule, BuildModule(t, settings, programs))
	run(pass)
	weakest := map[string]verdict.Result{}
	for _, r := range pass.Results() {
		all := weakest[path.Base(r.Package)]
		all.Add(r.Reasons[0])
		weakest[path.Base(r.Package)] = all
	}
	for i, f := range archive.Files {
		name, expected, _ := strings.Cut(f.Name, ": ")
		first, second, _ := strings.Cut(expected, " ~ ")
		for side, want := range map[string]string{"a": first, "b": second} {
			code, detail, _ := strings.Cut(want, " ")
			got := weakest[fmt.Sprint(side, i)].Reasons
			if !slices.ContainsFunc(got, func(r verdict.Reason) bool { return r.Code.String() == code && strings.Contains(r.Detail, detail) }) {
				t.Errorf("%s (%s): got %q, want %s", name, side, got, want)
			}
		}
	}
}

// readTwins returns an archive and its programs. Those of the first file are a0 and b0.
func readTwins(t *testing.T, file string) (*txtar.Archive, map[string]string) {
	archive, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	programs := map[string]string{}
	for i, f := range archive.Files {
		var src strings.Builder
		for line := range strings.Lines(string(archive.Comment)) {
			head, _, _ := strings.Cut(line, "(")
			if !strings.HasPrefix(head, "func ") || !strings.Contains(string(f.Data), head+"(") {
				src.WriteString(line)
			}
		}
		src.Write(f.Data)
		for name, side := range map[string]string{fmt.Sprint("a", i): "$1", fmt.Sprint("b", i): "$2"} {
			programs[name] = strings.ReplaceAll(alternatives.ReplaceAllString(src.String(), side), "NAME", name)
		}
	}
	return archive, programs
}

package enginetest

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/deliverylint/deliverylint/internal/base/verdict"
	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/check/engine"
)

// Cases runs a subtest for each file of an archive, and checks what a rule says of its two programs.
//
// The comment of the archive is the code that all programs share. Each file adds declarations, which
// replace the shared one-line functions of the same names. <<a~b>> is a in the first program and b in the second.
//
// The name of a file ends in what is expected of the least safe sites of each program. That is safe, unknown,
// the category of a finding, or none if the rule has no site. Or it is a reason code in brackets, and
// perhaps a part of that reason's detail:
//
//	-- versionGuard: safe ~ unguarded --
//	-- two topics: [order-assumed] ~ [finding] share no order --
//
// If the shared code has the line "package main", the programs import real libraries, and are the packages of one
// module as for [BuildModule]. NAME, which stands for the name of a program, keeps their tables and topics apart.
// Otherwise each is built alone, as by [Build].
//
// The archive may start with these lines:
//
//	//cases:default-categories   the rule does not look for its optional categories
//	//cases:settings YAML        the settings, on one line
func Cases(t *testing.T, file, rule string, run func(*check.Pass)) {
	a := readArchive(t, file)
	analyze := func(program *engine.Result) []verdict.Result {
		pass := check.NewPass(rule, program)
		pass.SkipOptional = a.skipsOptional
		run(pass)
		return pass.Results()
	}
	sitesOf := func(t *testing.T, name string) []verdict.Result {
		return analyze(BuildWith(t, a.settings, a.programs[name]).Result)
	}
	if a.isModule {
		sites := map[string][]verdict.Result{}
		for _, site := range analyze(BuildModule(t, a.settings, a.programs)) {
			name := path.Base(site.Package)
			sites[name] = append(sites[name], site)
		}
		sitesOf = func(_ *testing.T, name string) []verdict.Result { return sites[name] }
	}
	for i, heading := range a.headings {
		name, expected, _ := strings.Cut(heading, ": ")
		t.Run(name, func(t *testing.T) {
			want := strings.Split(expected, " ~ ")
			if len(want) != 2 {
				t.Fatalf("%s: want a heading of the form -- name: verdict ~ verdict --", file)
			}
			for n, program := range programNames(i) {
				if got := weakestOf(sitesOf(t, program)); !got.meets(want[n]) {
					t.Errorf("program %d: got %s, want %s", n+1, got, want[n])
				}
			}
		})
	}
}

// An archive holds the cases of one file.
type archive struct {
	headings []string
	// programs holds the source of each program, by the names of programNames.
	programs                map[string]string
	settings                string
	isModule, skipsOptional bool
}

// programNames returns the names of the two programs of a case.
func programNames(i int) [2]string { return [2]string{fmt.Sprint("a", i), fmt.Sprint("b", i)} }

func readArchive(t *testing.T, file string) archive {
	text, err := txtar.ParseFile(file)
	if err != nil {
		t.Fatal(err)
	}
	a := archive{programs: map[string]string{}}
	var shared []string
	for line := range strings.Lines(string(text.Comment)) {
		switch word, rest, _ := strings.Cut(strings.TrimSpace(line), " "); {
		case word == "//cases:default-categories":
			a.skipsOptional = true
		case word == "//cases:settings":
			a.settings = rest
		case strings.HasPrefix(word, "//cases:"):
			t.Fatalf("%s: unknown option %s", file, word)
		default:
			shared = append(shared, line)
		}
	}
	a.isModule = slices.Contains(shared, "package main\n")
	for i, f := range text.Files {
		isReplaced := func(line string) bool {
			head, _, _ := strings.Cut(line, "(")
			return strings.HasPrefix(head, "func ") && strings.Contains(string(f.Data), head+"(")
		}
		src := strings.Join(slices.DeleteFunc(slices.Clone(shared), isReplaced), "") + string(f.Data)
		for n, name := range programNames(i) {
			a.programs[name] = strings.ReplaceAll(alternatives.ReplaceAllString(src, fmt.Sprint("$", n+1)), "NAME", name)
		}
		a.headings = append(a.headings, f.Name)
	}
	return a
}

// A weakest describes the least safe sites of a program.
type weakest struct {
	// name is their verdict as a heading spells it. Of several findings, the first gives the category.
	name    string
	reasons []verdict.Reason
}

func weakestOf(sites []verdict.Result) weakest {
	if len(sites) == 0 {
		return weakest{name: "none"}
	}
	var all verdict.Result
	for _, site := range sites {
		all.Add(site.Reasons[0])
	}
	name := verdict.Safe.String()
	for _, site := range sites {
		switch site.Verdict {
		case verdict.Unsafe:
			return weakest{site.Category, all.Reasons}
		case verdict.Unknown:
			name = site.Verdict.String()
		}
	}
	return weakest{name, all.Reasons}
}

func (w weakest) String() string {
	text := w.name
	for _, r := range w.reasons {
		text += fmt.Sprintf(" [%s] %q", r.Code, r.Detail)
	}
	return text
}

var expectedReason = regexp.MustCompile(`^\[(\S+)\] ?(.*)`)

// meets reports whether w is what one half of a heading expects.
func (w weakest) meets(want string) bool {
	m := expectedReason.FindStringSubmatch(want)
	if m == nil {
		return w.name == want
	}
	return slices.ContainsFunc(w.reasons, func(r verdict.Reason) bool { return r.Code.String() == m[1] && strings.Contains(r.Detail, m[2]) })
}

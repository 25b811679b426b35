package compare

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/analyzers"
	"github.com/deliverylint/deliverylint/internal/cli/driver"
	"github.com/deliverylint/deliverylint/internal/result/rulename"
	"golang.org/x/tools/txtar"
)

var (
	planCode = regexp.MustCompile(`\{\{(.*?)\}\}`)
	planNote = regexp.MustCompile(`(?m)^(FILL|SAYS|NEVER) (.*)\n`)
	blank    = regexp.MustCompile(`<[a-zA-Z][^<>\n]*[a-zA-Z']>`)
)

// optionalImports holds the paths of the packages that only some services use, by their names.
var optionalImports = map[string]string{
	"outbox":      "example.org/testdata/outbox",
	"mongooutbox": "example.org/testdata/mongooutbox",
	"mongo":       "go.mongodb.org/mongo-driver/v2/mongo",
	"redis":       "github.com/redis/go-redis/v9",
}

// A planCase is a service with one finding, and the places at which the code of its plan goes.
type planCase struct {
	name, category, source string
	// blanks holds pairs of a blank and its value. The plan must match all of says, and none of never.
	blanks, says, never []string
}

func parsePlanCase(f txtar.File) planCase {
	var c planCase
	c.name, c.category, _ = strings.Cut(f.Name, " ")
	for _, m := range planNote.FindAllStringSubmatch(string(f.Data), -1) {
		switch m[1] {
		case "FILL":
			name, value, _ := strings.Cut(m[2], " := ")
			c.blanks = append(c.blanks, name, value)
		case "SAYS":
			c.says = append(c.says, m[2])
		default:
			c.never = append(c.never, m[2])
		}
	}
	c.source = planNote.ReplaceAllString(string(f.Data), "")
	return c
}

// TestPlans follows the plan of a finding of each default category, and requires that this repairs it and
// causes no other. All services are programs of one module, so that two runs suffice.
func TestPlans(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/plans.txtar")
	if err != nil {
		t.Fatal(err)
	}
	dir := moduleWithLibraries(t)
	write := func(c planCase, code string) {
		imports := ""
		for _, name := range slices.Sorted(maps.Keys(optionalImports)) {
			if regexp.MustCompile(`\b` + name + `\.`).MatchString(code) {
				imports += `"` + optionalImports[name] + "\"\n"
			}
		}
		writeService(t, dir, c.name, strings.Replace(string(archive.Files[0].Data), "IMPORTS", imports, 1)+code)
	}
	var cases []planCase
	var shared []string
	for _, f := range archive.Files[1:] {
		if f.Name == strings.ToUpper(f.Name) {
			shared = append(shared, f.Name+"\n", string(f.Data))
			continue
		}
		c := parsePlanCase(f)
		c.source = strings.NewReplacer(shared...).Replace(c.source)
		write(c, inlineEdits.ReplaceAllString(c.source, "$1"))
		cases = append(cases, c)
	}
	checkCategories(t, cases)
	commitAll(t, dir)

	cfg := deliverylint.Config{Dir: dir, CacheDir: t.TempDir()}
	before := run(t, cfg)
	fingerprints, commands := map[string]string{}, map[string]bool{}
	for _, c := range cases {
		own := slices.DeleteFunc(slices.Clone(before.Findings), func(f deliverylint.Finding) bool { return serviceOf(f.Pos.Filename) != c.name })
		if len(own) != 1 || own[0].Name() != c.category {
			t.Errorf("%s: got %d findings, want one of %s", c.name, len(own), c.category)
			for _, f := range own {
				t.Log(f.Name(), f.Message)
			}
			continue
		}
		fingerprints[c.name] = own[0].Fingerprint
		write(c, c.follow(t, own[0], commands))
	}
	if err := os.CopyFS(filepath.Join(dir, "mongooutbox"), os.DirFS("../../recipes/mongooutbox")); err != nil {
		t.Fatal(err)
	}
	for command := range commands {
		var out bytes.Buffer
		if code := driver.Main(t.Context(), driver.Env{Dir: dir, Stdout: &out, Stderr: &out, Environ: os.Environ()}, strings.Fields(command)[1:]); code != 0 {
			t.Fatalf("%s: %s", command, &out)
		}
	}

	cfg.Compare, cfg.SkipPlans = "HEAD", true
	after := run(t, cfg)
	for name, fingerprint := range fingerprints {
		i := slices.IndexFunc(after.Gone, func(g deliverylint.GoneFinding) bool { return g.Fingerprint == fingerprint })
		if i < 0 {
			t.Errorf("%s: the finding is still reported", name)
		} else if g := after.Gone[i]; g.Status != deliverylint.GoneRepaired {
			t.Errorf("%s: the repair is %s: %s", name, g.Status, g.Reason)
		}
	}
	for _, f := range slices.Concat(after.Findings, after.Notes) {
		t.Errorf("%s: the repair causes %s: %s", serviceOf(f.Pos.Filename), f.Name(), f.Message)
	}
}

// follow returns the source of c after the plan of f, whose commands it adds to a set.
func (c planCase) follow(t *testing.T, f deliverylint.Finding, commands map[string]bool) string {
	steps := f.Plan.Steps[:len(f.Plan.Steps)-1] // the last is the check
	text := f.Advice
	var unused []string
	for _, step := range steps {
		text += "\n" + step.Text + "\n" + step.Code
		switch isQuote := strings.Contains(inlineEdits.ReplaceAllString(c.source, "$1"), c.generic(step.Code)); {
		case strings.HasPrefix(step.Code, "deliverylint "):
			commands[step.Code] = true
		case !isQuote:
			unused = append(unused, step.Code)
		}
	}
	text += "\n" + strings.Join(f.Plan.Cautions, "\n")
	t.Logf("%s: %s", c.name, text)
	for _, pattern := range slices.Concat(c.says, c.never) {
		if says := regexp.MustCompile(pattern).MatchString(c.generic(text)); says != slices.Contains(c.says, pattern) {
			t.Errorf("%s: the plan matches %q: %v", c.name, pattern, says)
		}
	}

	code, fill := inlineEdits.ReplaceAllString(c.source, "$2"), strings.NewReplacer(c.blanks...)
	for planCode.MatchString(code) { // the value of a blank may hold further code
		code = planCode.ReplaceAllStringFunc(code, func(marker string) string {
			start := marker[2 : len(marker)-2]
			i := slices.IndexFunc(unused, func(code string) bool { return strings.HasPrefix(code, start) })
			if i < 0 {
				t.Errorf("%s: no step has code that starts with %q", c.name, start)
				return ""
			}
			filled := fill.Replace(unused[i])
			if start == strings.ToUpper(start) { // it is SQL, and a shorthand takes one line
				filled = strings.Join(strings.Fields(filled), " ")
			}
			unused = slices.Delete(unused, i, i+1)
			return filled
		})
	}
	if left := append(unused, blank.FindAllString(code, -1)...); len(left) > 0 {
		t.Errorf("%s: the test does not use or fill in %q", c.name, left)
	}
	return code
}

// generic returns text with @ in place of the prefix of the tables of c.
func (c planCase) generic(text string) string { return strings.ReplaceAll(text, c.name+"_", "@_") }

// checkCategories checks that there is a case for each category that is on by default.
func checkCategories(t *testing.T, cases []planCase) {
	for _, rule := range analyzers.All() {
		for category := range rule.Tier {
			isDefault := !slices.Contains(rule.Optional, category) && rule.Name != rulename.Requirements // that rule needs settings
			if name := rule.Name + "/" + category; isDefault && !slices.ContainsFunc(cases, func(c planCase) bool { return c.category == name }) {
				t.Errorf("no case follows the plan of %s", name)
			}
		}
	}
}

func serviceOf(file string) string { return filepath.Base(filepath.Dir(file)) }

func run(t *testing.T, cfg deliverylint.Config) deliverylint.Report {
	t.Helper()
	report, err := deliverylint.Run(t.Context(), cfg)
	if err != nil || len(report.Errors) > 0 {
		t.Fatal(err, report.Errors)
	}
	return report
}

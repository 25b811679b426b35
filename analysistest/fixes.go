package analysistest

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/base/hint"
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/plan"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
	"github.com/deliverylint/deliverylint/internal/run/editable"
)

var updateGolden = flag.Bool("update-golden", false, "write the files beside those in testdata that say what fixes make of them")

// golden is what a file's name ends in that says what fixes make of the file beside it.
const golden = ".golden"

// Fixes applies the fixes that the rule offers, together: each file that changes is
// as the golden one beside it, everything type-checks, what was fixed is no longer
// found, nothing is new, and there is nothing left to fix.
func (c *Cases) Fixes(t *testing.T) {
	before, plan := c.sharedPlan(t)
	for _, d := range plan.Dropped {
		t.Errorf("%s:%d: the fix is left out: %s", c.rel(d.Finding.Pos.Filename), d.Finding.Pos.Line, d.Why)
	}
	for _, f := range before {
		if len(f.Fixes) > 0 && !category.Of(f.Category).HasFix {
			t.Errorf("%s:%d: the table of categories says that %s has no fix", c.rel(f.Pos.Filename), f.Pos.Line, f.Category)
		}
	}
	c.compareGolden(t, plan)
	c.compareApplicability(t, before)
	if len(plan.Fixed) == 0 {
		t.Fatal("no fix is offered")
	}
	fixed := c.with(t, plan.New)
	after := fixed.sharedFindings(t)
	bad := fix.Unhelpful(plan.Fixed, before, after)
	for _, f := range before {
		if bad[f.Fingerprint] {
			t.Errorf("%s:%d: there is a finding after the fix", c.rel(f.Pos.Filename), f.Pos.Line)
		}
	}
	fixed.offer(t, after)
	for _, f := range selfContained(after) {
		t.Errorf("%s:%d: after all fixes there is one more", c.rel(f.Pos.Filename), f.Pos.Line)
	}
	t.Logf("%d of %d findings are fixed", len(plan.Fixed), len(before))
}

// sharedPlan returns the findings with their fixes, and the plan that applies them all.
// They are computed once, so tests must not change them.
func (c *Cases) sharedPlan(t *testing.T) ([]finding.Finding, *edit.Plan) {
	if c.plan == nil {
		c.offered = c.sharedFindings(t)
		c.plan = edit.NewPlan(c.offer(t, c.offered), selfContained(c.offered))
	}
	return c.offered, c.plan
}

// selfContained returns the findings whose fix generates no package. Such a package would change
// the other cases of the module, so the command's tests cover those fixes.
func selfContained(list []finding.Finding) []finding.Finding {
	return slices.DeleteFunc(slices.Clone(list), func(f finding.Finding) bool { return len(f.Fixes) == 0 || len(f.Fixes[0].Packages) > 0 })
}

// offer gives findings the fixes of the rule, and returns what they are made on.
func (c *Cases) offer(t *testing.T, list []finding.Finding) []*edit.Package {
	var main []*types.Package
	for _, p := range c.res.Packages {
		if p.Target {
			main = append(main, p.Types)
		}
	}
	pkgs := editable.Packages(c.res, c.program, edit.Inboxes(main), c.overlay)
	if len(pkgs) == 0 {
		t.Fatal("no package can be edited")
	}
	edit.SetFindings(pkgs[0].Module, list)
	byPath := map[string]*edit.Package{}
	for _, p := range pkgs {
		byPath[p.Types.Path()] = p
	}
	dry := plan.NewDryRunner(c.program)
	for i := range list {
		if p := byPath[list[i].Package]; p != nil && c.rule.Fix != nil {
			if err := fix.Suggest(p, dry.Explain(c.rule.Fix), &list[i]); err != nil {
				t.Errorf("%s:%d: %v", c.rel(list[i].Pos.Filename), list[i].Pos.Line, err)
			}
		}
	}
	return pkgs
}

// with loads the cases again, with the text of some files replaced.
func (c *Cases) with(t *testing.T, overlay map[string][]byte) *Cases {
	t.Helper()
	changed := &Cases{rule: c.rule, dir: c.dir, cat: c.cat, overlay: overlay}
	var err error
	if changed.res, err = load.Load(context.Background(), changed.config()); err != nil {
		t.Fatal(err)
	}
	if err := changed.loadErrors(); err != nil {
		t.Fatal(err)
	}
	return changed
}

func (c *Cases) compareGolden(t *testing.T, plan *edit.Plan) {
	t.Helper()
	for _, name := range slices.Sorted(maps.Keys(plan.New)) {
		file := name + golden
		if *updateGolden {
			if err := os.WriteFile(file, plan.New[name], 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(file)
		if err != nil {
			t.Errorf("%s changes, and there is no golden file: -update-golden writes it", c.rel(name))
		} else if a, b := firstDifference(want, plan.New[name]); string(want) != string(plan.New[name]) {
			t.Errorf("%s: the fixes give\n%s\nwant\n%s", c.rel(name), b, a)
		}
	}
	err := filepath.WalkDir(filepath.Join(c.dir, c.rule.Name), func(file string, _ fs.DirEntry, err error) error {
		name, ok := strings.CutSuffix(file, golden)
		if ok && plan.New[name] == nil {
			t.Errorf("%s: no fix changes that file", c.rel(file))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

// compareApplicability compares the kind of fix of each finding, with its assumptions or
// the reason for having none, against fixes.txt in the rule's directory. It covers the
// packages in which some fix is offered.
func (c *Cases) compareApplicability(t *testing.T, list []finding.Finding) {
	t.Helper()
	covered := map[string]bool{}
	for _, f := range list {
		covered[f.Package] = covered[f.Package] || len(f.Fixes) > 0
	}
	var got bytes.Buffer
	for _, f := range list {
		if covered[f.Package] {
			fmt.Fprintf(&got, "%s %s\n\t%s\n", filepath.ToSlash(c.rel(f.Pos.Filename)), f.Function, strings.Join(describeFixes(&f), "\n\t"))
		}
	}
	file := filepath.Join(c.dir, c.rule.Name, "fixes.txt")
	if *updateGolden {
		if err := os.WriteFile(file, got.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Errorf("%v: -update-golden writes it", err)
	} else if a, b := firstDifference(want, got.Bytes()); !bytes.Equal(want, got.Bytes()) {
		t.Errorf("%s: got\n%s\nwant\n%s", c.rel(file), b, a)
	}
}

// FixesWithCRLF checks that files with CRLF line endings and a byte order mark get the
// same fixes as others, and keep both.
func (c *Cases) FixesWithCRLF(t *testing.T) {
	_, plan := c.sharedPlan(t)
	encode := func(text []byte) []byte {
		return append([]byte("\uFEFF"), bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))...)
	}
	overlay := map[string][]byte{}
	for name, text := range plan.Old {
		overlay[name] = encode(text)
	}
	encoded := c.with(t, overlay)
	list := encoded.sharedFindings(t)
	got := edit.NewPlan(encoded.offer(t, list), selfContained(list)).New
	for name, text := range plan.New {
		if want := encode(text); plan.Old[name] != nil && !bytes.Equal(got[name], want) {
			a, b := firstDifference(want, got[name])
			t.Errorf("%s with CRLF: the fixes give\n%q\nwant\n%q", c.rel(name), b, a)
		}
	}
}

// describeFixes returns the lines of f in fixes.txt.
func describeFixes(f *finding.Finding) []string {
	if f.NoFix != nil {
		return []string{"no fix: " + f.NoFix.Reason, "next: " + hint.Flags{}.Render(f.NoFix.Next)}
	}
	var lines []string
	for _, safe := range f.FixesOf(finding.Safe) {
		lines = append(lines, "fix: "+safe.Message)
	}
	for _, unsafe := range f.FixesOf(finding.Unsafe) {
		lines = append(lines, "unsafe fix: "+unsafe.Message)
		for _, assumption := range unsafe.Assumptions {
			lines = append(lines, "  assumes that "+assumption)
		}
	}
	return lines
}

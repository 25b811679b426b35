// Package dryrun checks that the advice of a declined fix leads somewhere.
//
// A fixer that lacks an inbox or a setting declines with a [finding.Prerequisite]. This
// package runs the fixer again as if that were met, until it offers a fix or meets an
// obstacle in the code. The user thus learns all obstacles at once, and is asked for a
// scaffold or a setting only if a fix follows.
package dryrun

import (
	"cmp"
	"errors"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// A Runner makes the dry runs for one module. Its zero value is ready to use.
type Runner struct {
	// withInbox maps the root of a module to its packages with a generated inbox, or to
	// nil if none can be generated.
	withInbox map[string]*fix.Module
}

// Wrap returns a fixer like by whose reasons for declining are complete.
func (r *Runner) Wrap(by fix.Fixer) fix.Fixer {
	return func(p *fix.Package, f *finding.Finding) []finding.Fix {
		results := by(p, f)
		if len(results) == 0 || results[0].Requires == nil || len(fix.Offered(results)) > 0 {
			return results
		}
		s := &search{r, by, p, f}
		no, _ := s.follow(results, nil)
		return fix.Decline(no.Reason, no.Next)
	}
}

type search struct {
	*Runner
	fixer   fix.Fixer
	pkg     *fix.Package
	finding *finding.Finding
}

// follow explains the results that the fixer gives once the prerequisites in met hold, and
// reports whether further ones lead to a fix. Several results are alternatives, in order of
// preference. If all are dead ends, the first one is explained.
func (s *search) follow(results []finding.Fix, met []finding.Prerequisite) (no finding.NoFix, fixable bool) {
	switch {
	case len(fix.Offered(results)) > 0:
		return finding.NoFix{}, true
	case len(results) == 0:
		return finding.NoFix{Reason: fix.NoForm}, false
	case results[0].Requires == nil:
		return *results[0].Declined, false
	}
	var deadEnd finding.NoFix
	for _, r := range results {
		if r.Requires == nil || slices.Contains(met, *r.Requires) {
			continue
		}
		met := append(slices.Clip(met), *r.Requires)
		rest, ok := finding.NoFix{}, false
		if results, err := s.run(met); err != nil {
			rest.Reason = err.Error()
		} else {
			rest, ok = s.follow(results, met)
		}
		if ok {
			return finding.NoFix{Reason: join(r.Declined.Reason, "; ", rest.Reason), Next: join(r.Declined.Next, ", and ", rest.Next)}, true
		}
		if r.Requires.Inbox {
			rest.Next = "" // it presumes the inbox, which the plan does not need
		}
		deadEnd = cmp.Or(deadEnd, rest)
	}
	return finding.NoFix{Reason: join(results[0].Declined.Reason, "; ", deadEnd.Reason), Next: deadEnd.Next}, false
}

func join(a, separator, b string) string {
	if b == "" {
		return a
	}
	return a + separator + b
}

// run runs the fixer as if the prerequisites were met.
func (s *search) run(met []finding.Prerequisite) ([]finding.Fix, error) {
	pkg, cat := s.pkg, s.pkg.Program.Catalog()
	for _, need := range met {
		if need.Inbox {
			module := s.moduleWithInbox()
			if module == nil {
				return nil, errors.New("none can be generated for its database")
			}
			pkg = module.PackageOf(s.finding.Pos.Filename)
			continue
		}
		var err error
		if cat, _, err = cat.With("settings", []byte(need.Settings)); err != nil {
			return nil, errors.New("the settings cannot describe this code")
		}
	}
	defer pkg.Module.UseCatalog(cat)()
	return s.fixer(pkg, s.finding), nil
}

// moduleWithInbox returns the module as `scaffold inbox` would leave it, or nil.
func (s *search) moduleWithInbox() *fix.Module {
	target, _ := scaffold.Locate(filepath.Join(filepath.Dir(s.finding.Pos.Filename), "inbox"))
	root := target.Root // set even if that directory is taken
	if module, ok := s.withInbox[root]; ok || root == "" {
		return module
	}
	if s.withInbox == nil {
		s.withInbox = map[string]*fix.Module{}
	}
	s.withInbox[root] = nil
	dir := filepath.Join(root, "inbox")
	target, err := scaffold.Locate(dir)
	if err != nil {
		return nil
	}
	plan, err := scaffold.NewPlan(scaffold.Options{Spec: scaffold.Spec{Kind: "inbox"}, Dir: dir})
	if err != nil {
		return nil
	}
	sources := map[string][][]byte{}
	for _, file := range plan.Files {
		if strings.HasSuffix(file.Name, ".go") && !strings.HasSuffix(file.Name, "_test.go") {
			importPath := path.Join(path.Dir(target.ImportPath), filepath.Base(filepath.Dir(file.Name)))
			sources[importPath] = append(sources[importPath], file.Data)
		}
	}
	var added []fix.Source
	for _, importPath := range slices.Sorted(maps.Keys(sources)) { // dbtx before inbox, which imports it
		added = append(added, fix.Source{Path: importPath, Files: sources[importPath]})
	}
	s.withInbox[root] = s.pkg.Extended(added)
	return s.withInbox[root]
}

package runner

import (
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// A Source describes a package that a run reported on.
type Source struct {
	Path, Dir string
	// Files are absolute names, and Imports are package paths.
	Files, Imports []string
	// Linked is as in [load.Package].
	Linked bool
}

// sourcesOf returns the target packages of res, without their test variants.
func sourcesOf(res *load.Result) []Source {
	var list []Source
	for _, p := range res.Packages {
		if !p.Target || p.ForTest != "" {
			continue
		}
		s := Source{Path: p.Path, Dir: p.Dir, Imports: p.Imports, Linked: p.Linked}
		for _, f := range p.Files {
			s.Files = append(s.Files, res.Fset.PositionFor(f.FileStart, false).Filename)
		}
		list = append(list, s)
	}
	return list
}

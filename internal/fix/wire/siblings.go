// Package wire answers questions about how a module is put together.
package wire

import (
	"os"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/load"
)

// Siblings returns the analyzed packages that belong to other modules of the project.
func Siblings(res *load.Result) (packages []*edit.Package) {
	for _, p := range res.Packages {
		if p.Info != nil && p.Sibling && p.ForTest == "" {
			packages = append(packages, &edit.Package{Fset: res.Fset, Files: p.Files, Types: p.Types, Info: p.Info, Read: os.ReadFile})
		}
	}
	return packages
}

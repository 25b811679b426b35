package edit

import (
	"errors"
	"fmt"
	"go/token"
	"path/filepath"

	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// Place describes a position within a sentence.
func Place(pos token.Position) string {
	return fmt.Sprintf("%s:%d", filepath.Base(pos.Filename), pos.Line)
}

// moduleRoot returns the root of the module that holds dir.
func (m *Module) moduleRoot(dir string) (string, error) {
	if m != nil && m.Original().IsSealed {
		return "", errors.New("the driver does not show the module")
	}
	return scaffold.ModuleRoot(dir)
}

// PlaceInModule is like [Place] for a position that may be far from p. Its path starts at the root of p's module.
func (p *Package) PlaceInModule(pos token.Position) string {
	root, err := p.Module.moduleRoot(p.Dir())
	if err != nil {
		return Place(pos)
	}
	name, err := filepath.Rel(root, pos.Filename)
	if err != nil {
		return Place(pos)
	}
	return fmt.Sprintf("%s:%d", filepath.ToSlash(name), pos.Line)
}

package edit

import (
	"errors"
	"fmt"
	"go/token"
	"path/filepath"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/textfile"
	"github.com/deliverylint/deliverylint/internal/fix/scaffold"
)

// Place describes a position within a sentence. Its path starts at the root of its module, if that is found.
func Place(pos token.Position) string {
	name := filepath.Base(pos.Filename)
	if filepath.IsAbs(pos.Filename) {
		if root := textfile.ModuleRoot(filepath.Dir(pos.Filename)); root != "" {
			name = relpath.Paths{Dir: root}.Show(pos.Filename)
		}
	}
	return fmt.Sprintf("%s:%d", name, pos.Line)
}

// moduleRoot returns the root of the module that holds dir.
func (m *Module) moduleRoot(dir string) (string, error) {
	if m != nil && m.Original().IsSealed {
		return "", errors.New("the driver does not show the module")
	}
	return scaffold.ModuleRoot(dir)
}

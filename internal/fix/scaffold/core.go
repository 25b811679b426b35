package scaffold

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
)

// This file relates the core of an outbox, which is what a fix generates, to the whole package.

// An Addition is a file that a called outbox has only if the module uses it.
type Addition string

const (
	// Carrier takes the transaction from a context.
	Carrier Addition = "carried.go"
	// Ordered is the relay of the core, for a whole package.
	Ordered Addition = "ordered.go"
)

// Addition renders a for the package of p.
func (p *Plan) Addition(a Addition) (File, error) {
	files, err := render(p.spec, string(a))
	if err != nil {
		return File{}, err
	}
	return File{filepath.Join(p.target.Dir, files[0].Name), files[0].Data}, nil
}

func renderCore(s Spec) ([]File, error) {
	files, err := render(s, "core.go", "outbox.down.sql", "outbox.up.sql")
	if err == nil {
		files[0].Name = "outbox.go" // by which a generated package is recognized
	}
	return files, err
}

// replacesCore reports whether the existing package is a core.
func (p *Plan) replacesCore() bool { return strings.Contains(p.previous, ") RunInOrder(") }

// addOrdered keeps RunInOrder in a whole package, or adds it if the module calls it.
func (p *Plan) addOrdered() error {
	if p.spec.Kind != "outbox" || p.spec.Core || p.wired {
		return nil
	}
	f, err := p.Addition(Ordered)
	if p.replacesCore() || readText(f.Name) != "" || slices.Contains(p.uses, "RunInOrder") {
		p.Files = append(p.Files, f)
	}
	return err
}

// growCore lets p replace the files of a core without -force, unless the user has edited them.
func (p *Plan) growCore() error {
	if !p.replacesCore() || p.wired {
		return nil
	}
	s := p.spec
	s.Core = true
	core, err := renderCore(s)
	for _, original := range core {
		name := filepath.Join(p.target.Dir, original.Name)
		old := readText(name)
		text := strings.TrimPrefix(strings.ReplaceAll(old, "\r\n", "\n"), versionConstraint)
		if i := slices.IndexFunc(p.Files, func(f File) bool { return f.Name == name }); i >= 0 && text == string(original.Data) {
			p.Edits = append(p.Edits, atomicfile.File{Name: name, Old: []byte(old), Data: p.Files[i].Data})
			p.Files = slices.Delete(p.Files, i, i+1)
		}
	}
	return err
}

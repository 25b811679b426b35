package scaffold

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
	"github.com/deliverylint/deliverylint/internal/know/directive"
)

// This file relates the core of an outbox, which is what a fix generates, to the whole package.

// orderedFile holds the relay of the core in a whole package, which has it only if the module uses it.
const orderedFile = "ordered.go"

// OrderRule states what that relay does after a failure.
const OrderRule = "a failing message holds back the later ones with its key until it is sent or parked, and messages without a key share one"

// Ordered renders that relay for the whole package in dir.
func Ordered(dir string) (File, error) {
	p, err := NewPlan(Options{Spec: Spec{Kind: "outbox", Broker: "custom"}, Dir: dir, Migrations: noTool})
	if err != nil {
		return File{}, err
	}
	files, err := render(p.spec, orderedFile)
	if err != nil {
		return File{}, err
	}
	return files[0], nil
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

// mayStayCore reports whether the existing package is a core, and p asks for nothing that a core lacks.
func (p *Plan) mayStayCore() bool { return p.replacesCore() && p.spec.Broker == "custom" && !p.tests }

// needsOrdered reports whether the package has RunInOrder, or the module calls it.
func (p *Plan) needsOrdered() bool {
	return p.replacesCore() || readText(filepath.Join(p.target.Dir, orderedFile)) != "" || slices.Contains(p.uses, "RunInOrder")
}

// growCore lets p replace the files of a core without -force, unless the user has edited them.
func (p *Plan) growCore() error {
	if !p.replacesCore() || p.spec.Core {
		return nil
	}
	s := p.spec
	s.Core = true
	core, err := renderCore(s)
	for _, original := range core {
		name := filepath.Join(p.target.Dir, original.Name)
		old := readText(name)
		text := strings.TrimPrefix(strings.ReplaceAll(old, "\r\n", "\n"), versionConstraint)
		if i := slices.IndexFunc(p.Files, func(f File) bool { return f.Name == name }); i >= 0 && withoutAnnotations(text) == withoutAnnotations(string(original.Data)) {
			if text != string(original.Data) {
				p.note("The new " + name + " lacks the annotations that declare -w has added. Run that command again.")
			}
			p.Edits = append(p.Edits, atomicfile.File{Name: name, Old: []byte(old), Data: p.Files[i].Data})
			p.Files = slices.Delete(p.Files, i, i+1)
		}
	}
	return err
}

// withoutAnnotations returns source without the comments that declare writes, and the empty
// comment lines that set them off. It keeps those that only a user can have written.
func withoutAnnotations(source string) string {
	var kept strings.Builder
	for line := range strings.Lines(source) {
		comment := strings.TrimSpace(line)
		d, flaw, ok := directive.Parse(comment)
		if isDeclared := ok && flaw == "" && !d.IsHandwritten(); !isDeclared && comment != "//" {
			kept.WriteString(line)
		}
	}
	return kept.String()
}

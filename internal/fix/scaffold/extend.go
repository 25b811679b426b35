package scaffold

import (
	"fmt"
	"go/format"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/atomicfile"
)

// extend adds to the package in dir what the names need and it lacks. complete holds the
// package as it is generated today. Existing declarations stay as their owner has left them.
func (p *Plan) extend(dir string, complete []File, names []string) error {
	declared, err := declaredIn(dir)
	if err != nil {
		return err
	}
	all, _, err := declarationsIn(complete)
	if err != nil {
		return err
	}
	added := missing(all, names, func(name string) bool { return declared[name] })
	for _, f := range complete {
		list := slices.DeleteFunc(slices.Clone(added), func(d Declaration) bool { return d.File != f.Name })
		name := filepath.Join(dir, filepath.Base(f.Name))
		old := []byte(readText(name))
		if len(list) == 0 || len(old) == 0 { // a new file is written with its declarations
			continue
		}
		data, err := withDeclarations(strings.ReplaceAll(string(old), "\r\n", "\n"), list)
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		p.Edits = append(p.Edits, atomicfile.File{Name: name, Old: old, Data: data})
	}
	return nil
}

// declaredIn returns the names that the package in dir declares.
func declaredIn(dir string) (map[string]bool, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	declared := map[string]bool{}
	for _, entry := range entries {
		name := filepath.Join(dir, entry.Name())
		if !isSource(name) {
			continue
		}
		list, _, err := declarationsOf(File{name, []byte(readText(name))})
		if err != nil {
			return nil, err
		}
		for _, d := range list {
			for _, name := range d.names {
				declared[name] = true
			}
		}
	}
	return declared, nil
}

// withDeclarations appends declarations to the source of a generated file, and adds their imports.
func withDeclarations(source string, list []Declaration) ([]byte, error) {
	for _, d := range list {
		source += d.Text + "\n"
		for _, path := range d.Imports {
			switch block, line := importBlockText.FindString(source), "\t"+strconv.Quote(path)+"\n"; {
			case slices.Contains(importsOf(source), path):
			case strings.Contains(path, "."): // in a group of its own
				source = strings.Replace(source, block, strings.TrimSuffix(block, ")\n")+"\n"+line+")\n", 1)
			default:
				source = strings.Replace(source, "\nimport (\n", "\nimport (\n"+line, 1)
			}
		}
	}
	return format.Source([]byte(source))
}

package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// complete returns edits together with the repairs that make them type-check, such as the removal
// of an import, or nil. Operators change no name that another package uses, so f's is enough.
func (f *function) complete(edits []edit) []edit {
	const rounds = 4 // a repair can need another
	for range rounds {
		errs, ok := f.typeErrors(edits)
		if !ok {
			return nil
		}
		if len(errs) == 0 {
			return edits
		}
		patches := byFile(edits)
		for _, err := range errs {
			repair, ok := f.repair(err, patches)
			if !ok {
				return nil
			}
			if !slices.Contains(edits, repair) {
				edits = append(slices.Clip(edits), repair)
			}
		}
	}
	return nil
}

// typeErrors checks f's package after the edits. It fails if they overlap or do not parse.
func (f *function) typeErrors(edits []edit) (errs []types.Error, ok bool) {
	_, after, err := f.clone.preview(edits)
	if err != nil {
		return nil, false
	}
	var files []*ast.File
	for _, file := range f.pkg.Files {
		if after[f.span(file).File] == nil {
			files = append(files, file)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(after)) {
		if path.Ext(name) != ".go" || path.Dir(name) != path.Dir(f.span(f.file).File) {
			continue
		}
		file, err := parser.ParseFile(f.loaded.Fset, name, after[name], parser.SkipObjectResolution)
		if err != nil {
			return nil, false
		}
		files = append(files, file)
	}
	conf := types.Config{Importer: f.program, GoVersion: f.pkg.Types.GoVersion(), Error: func(err error) { errs = append(errs, err.(types.Error)) }}
	_, _ = conf.Check(f.pkg.Path, f.loaded.Fset, files, nil) // errs has the error
	return errs, true
}

// Import implements [types.Importer].
func (p *program) Import(path string) (*types.Package, error) {
	if pkg := p.loaded.Types[path]; pkg != nil {
		return pkg, nil
	}
	return nil, fmt.Errorf("%s was not loaded", path)
}

var (
	missingImport = regexp.MustCompile(`^undefined: (context|fmt)$`)
	unusedImport  = regexp.MustCompile(`imported (as \w+ )?and not used`)
	importSpec    = regexp.MustCompile(`^[^"]*("[^"]*")`)
)

// repair returns the edit that resolves err, if it is a routine consequence of the patches.
func (f *function) repair(err types.Error, patches map[string]patch) (edit, bool) {
	if m := missingImport.FindStringSubmatch(err.Msg); m != nil {
		return f.span(f.file.Name).append(fmt.Sprintf("\n\nimport %q", m[1])), true
	}
	pos := err.Fset.PositionFor(err.Pos, false)
	offset, isOld := patches[pos.Filename].oldOffset(pos.Offset)
	source, at := f.sources[pos.Filename], span{pos.Filename, offset, offset}
	name, isUnused := strings.CutPrefix(err.Msg, "declared and not used: ")
	switch {
	case !isOld || source == nil:
	case isUnused:
		return at.slice(0, len(name)).replace("_"), true
	case strings.HasPrefix(err.Msg, "no new variables"):
		return at.slice(0, len(token.DEFINE.String())).replace("="), true
	case unusedImport.MatchString(err.Msg):
		if m := importSpec.FindSubmatch(source[offset:]); m != nil {
			return at.slice(0, len(m[0])).replace("_ " + string(m[1])), true
		}
	}
	return edit{}, false
}

package scaffold

import (
	"bytes"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file splits generated code into declarations, so that a module gets only those that it
// uses. References are matched by name, which may keep too much but never too little.

// A Declaration is a top-level declaration of a generated package.
type Declaration struct {
	// File is the name of its file, and Text its source with the doc comment.
	File, Text string
	// Imports lists the import paths that it uses.
	Imports []string

	// names holds what it declares. A method is named T.m.
	names    []string
	mentions map[string]bool
}

// onDemand matches the exported functions and methods that are generated only for a module
// that mentions them.
var onDemand = regexp.MustCompile(`^(Wrap\w+|AfterCommit|AfterSend|Carry|SQL|Sqlx|Gorm|Pgx|Join|Route|Open|OnBegin|OnCommit|Carries|CommitOrLog|UseSavepoints|SendWaiting)$`)

// declarationsOf returns the declarations of a Go file, and the text before its imports.
func declarationsOf(f File) (list []Declaration, header string, err error) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, f.Name, f.Data, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, "", err
	}
	offset := fset.File(file.FileStart).Offset
	start := offset(file.Name.End())
	header = string(f.Data[:start])
	for _, decl := range file.Decls {
		// A declaration extends to the end of its last line, which may hold a comment.
		end := offset(decl.End()) + max(bytes.IndexByte(f.Data[offset(decl.End()):], '\n'), 0)
		d := Declaration{File: f.Name, Text: string(f.Data[start:end]), names: namesOf(decl)}
		if start = end; len(d.names) == 0 {
			continue // imports
		}
		d.mentions, d.Imports = referencesOf(decl, file.Imports)
		list = append(list, d)
	}
	return list, header, nil
}

// declarationsIn returns the declarations of the Go files other than tests, and their headers by name.
func declarationsIn(files []File) (all []Declaration, headers map[string]string, err error) {
	headers = map[string]string{}
	for _, f := range files {
		if !isSource(f.Name) {
			continue
		}
		list, header, err := declarationsOf(f)
		if err != nil {
			return nil, nil, err
		}
		all, headers[f.Name] = append(all, list...), header
	}
	return all, headers, nil
}

func namesOf(decl ast.Decl) (names []string) {
	if fn, ok := decl.(*ast.FuncDecl); ok {
		if fn.Recv == nil {
			return []string{fn.Name.Name}
		}
		for n := range ast.Preorder(fn.Recv.List[0].Type) {
			if receiver, ok := n.(*ast.Ident); ok {
				return []string{receiver.Name + "." + fn.Name.Name}
			}
		}
		return nil
	}
	for _, spec := range decl.(*ast.GenDecl).Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			names = append(names, spec.Name.Name)
		case *ast.ValueSpec:
			for _, name := range spec.Names {
				names = append(names, name.Name)
			}
		}
	}
	return names
}

// importSuffix matches what follows the package's name in the import paths that templates use.
var importSuffix = regexp.MustCompile(`(/v\d+|[-.]go)$`)

func importName(spec *ast.ImportSpec) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return strings.TrimPrefix(path.Base(importSuffix.ReplaceAllString(importPath(spec), "")), "go-")
}

func importPath(spec *ast.ImportSpec) string {
	text, _ := strconv.Unquote(spec.Path.Value)
	return text
}

// referencesOf returns the names that decl may take from its own package, and the imports that it uses.
func referencesOf(decl ast.Decl, imports []*ast.ImportSpec) (names map[string]bool, paths []string) {
	names = map[string]bool{}
	ast.Inspect(decl, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			names[n.Name] = true
		case *ast.SelectorExpr:
			qualifier, _ := n.X.(*ast.Ident)
			i := slices.IndexFunc(imports, func(spec *ast.ImportSpec) bool { return qualifier != nil && importName(spec) == qualifier.Name })
			if i >= 0 {
				paths = append(paths, importPath(imports[i]))
				return false
			}
		}
		return true
	})
	slices.Sort(paths)
	return names, slices.Compact(paths)
}

// missing returns the declarations that the names need, in their original order. It leaves out
// those that exist, and does not follow their references.
func missing(all []Declaration, names []string, exists func(name string) bool) []Declaration {
	mentioned, added := map[string]bool{}, map[string]bool{}
	for _, name := range names {
		mentioned[name] = true
	}
	isNeeded := func(name string) bool {
		receiver, method, isMethod := strings.Cut(name, ".")
		switch {
		case !isMethod:
			return mentioned[name]
		case token.IsExported(method) && !onDemand.MatchString(method): // an interface may require it
			return added[receiver]
		}
		return mentioned[method] && (added[receiver] || exists(receiver))
	}
	taken := make([]bool, len(all))
	for changed := true; changed; {
		changed = false
		for i, d := range all {
			if taken[i] || slices.ContainsFunc(d.names, exists) || !slices.ContainsFunc(d.names, isNeeded) {
				continue
			}
			taken[i], changed = true, true
			for _, name := range d.names {
				added[name] = true
			}
			maps.Copy(mentioned, d.mentions)
		}
	}
	var list []Declaration
	for i, d := range all {
		if taken[i] {
			list = append(list, d)
		}
	}
	return list
}

// entryPoints returns the names of the functions that are always generated.
func entryPoints(all []Declaration) []string {
	names := []string{"init"}
	for _, d := range all {
		name := d.names[0]
		isFunc := strings.Contains(d.Text, "\nfunc "+name+"(") || strings.Contains(d.Text, "\nfunc "+name+"[")
		if isFunc && token.IsExported(name) && !onDemand.MatchString(name) {
			names = append(names, name)
		}
	}
	return names
}

// trim removes from the files of one package what neither its entry points nor the names need.
func trim(files []File, names []string) ([]File, error) {
	all, headers, err := declarationsIn(files)
	if err != nil {
		return nil, err
	}
	needed := missing(all, slices.Concat(entryPoints(all), names), func(string) bool { return false })
	files = slices.Clone(files)
	for i, f := range files {
		if !isSource(f.Name) {
			continue
		}
		var imports []string
		var body strings.Builder
		for _, d := range needed {
			if d.File == f.Name {
				imports = append(imports, d.Imports...)
				body.WriteString(d.Text)
			}
		}
		data, err := format.Source([]byte(headers[f.Name] + importBlock(f, imports) + body.String()))
		if err != nil {
			return nil, err
		}
		files[i].Data = data
	}
	return files, nil
}

var (
	importBlockText = regexp.MustCompile(`(?s)\nimport \(\n.*?\n\)\n`)
	importLine      = regexp.MustCompile(`\t(?:\w+ )?"([^"]+)"\n`)
)

// importBlock returns the imports of the generated file f that are among paths.
func importBlock(f File, paths []string) string {
	return "\n" + importLine.ReplaceAllStringFunc(string(importBlockText.Find(f.Data)), func(line string) string {
		if slices.Contains(paths, importLine.FindStringSubmatch(line)[1]) {
			return line
		}
		return ""
	})
}

func isSource(name string) bool {
	return strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
}

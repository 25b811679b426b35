package deliverytest_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fault"
)

// mayImport lists the internal packages that each folder may import. A folder without an entry is a server.
var mayImport = map[string][]string{
	"internal/words":     {},
	"internal/scratch":   {},
	"internal/temporary": {"scratch", "command"},
	"internal/testdb":    {"op"},
	"internal/timeshift": {},
	"internal/sqlscan":   {},
	"internal/statement": {"op", "sqlscan", "words"},
	"internal/sandbox":   {"words"},
	"internal/command":   {"scratch", "sandbox", "words"},
	"internal/state":     {"words"},
	"internal/source":    {"sqlscan", "words"},
	"internal/fuzztest":  {},
	"internal/op":        {"words"},
	"internal/migration": {"sqlscan"},
	"internal/op/optest": {"op"},
	"internal/fault":     {"op"},
	"internal/plan":      {"op", "fault"},
	"internal/idle":      {"op", "fault", "state"},
	"internal/judge":     {"op", "fault", "state", "plan", "words"},
	"internal/engine":    {"op", "fault", "state", "plan", "idle", "judge", "command", "sandbox"},
	".":                  {"op", "state", "plan", "judge", "engine", "postgres", "web", "sandbox", "source", "command", "migration"},
}

// forServers lists the internal packages that a server may import.
var forServers = []string{"op", "state", "scratch", "command", "temporary", "testdb", "timeshift", "sqlscan", "statement", "words"}

var (
	pure = []string{"internal/fault", "internal/plan", "internal/idle", "internal/judge"}
	// pureImports are the standard packages that a pure one may use, and clock what it may not use of time.
	pureImports = strings.Fields("cmp errors fmt maps regexp slices strconv strings time unicode")
	clock       = strings.Fields("Now Since Until Sleep After AfterFunc Tick NewTicker NewTimer")
)

func TestLayers(t *testing.T) {
	files := token.NewFileSet()
	err := filepath.WalkDir(".", func(name string, _ fs.DirEntry, err error) error {
		if filepath.Base(name) == "testdata" {
			return filepath.SkipDir
		}
		if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(files, name, nil, 0)
		if err != nil {
			return err
		}
		dir := path.Dir(filepath.ToSlash(name))
		ast.Inspect(file, func(n ast.Node) bool {
			if !isAllowed(dir, n) || printsAroundFilter(filepath.ToSlash(name), n) {
				t.Errorf("%s: %s may not use this; see docs/contributing/architecture.md", files.Position(n.Pos()), dir)
			}
			return true
		})
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// mayPrint lists the files and folders that may print: the filter of the library's output, a helper
// of its own tests, and programs that its tests run.
var mayPrint = []string{"console.go", "internal/fuzztest/", "internal/command/testdata/"}

var (
	// printing matches a function or variable by which any package can print.
	printing = regexp.MustCompile(`^(?:(?:fmt|log)\.(?:Print|Fatal)\w*|os\.Std(?:out|err))$`)
	// reporting matches a method of testing.T that prints or names a subtest, with its receiver.
	reporting = regexp.MustCompile(`(?:^|\.)t\.(?:(?:Log|Error|Fatal|Skip)f?|Run|Output)$`)
)

// printsAroundFilter reports whether n, a node of the named file, can print a text from which the
// secrets have not been removed.
func printsAroundFilter(file string, n ast.Node) bool {
	selector, ok := n.(*ast.SelectorExpr)
	if !ok || slices.ContainsFunc(mayPrint, func(prefix string) bool { return strings.HasPrefix(file, prefix) }) {
		return false
	}
	text := types.ExprString(selector)
	return printing.MatchString(text) || path.Dir(file) == "." && reporting.MatchString(text)
}

// isRowOfFaultTable reports whether e names a row of the table of faults, such as fault.Crash.
// No code may compare a kind of fault with a row. It must ask the kind for a field.
func isRowOfFaultTable(e ast.Expr) bool {
	selector, ok := e.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	x, _ := selector.X.(*ast.Ident)
	return x != nil && x.Name == "fault" && faultRows()[selector.Sel.Name]
}

// faultRows returns the names of the variables that table.go declares.
var faultRows = sync.OnceValue(func() map[string]bool {
	file, err := parser.ParseFile(token.NewFileSet(), "internal/fault/table.go", nil, 0)
	if err != nil {
		panic(err)
	}
	rows := map[string]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		if spec, ok := n.(*ast.ValueSpec); ok && spec.Names[0].IsExported() {
			rows[spec.Names[0].Name] = true
		}
		return true
	})
	return rows
})

// A kind with Fits that is declared but not listed would get no scenarios.
func TestEveryFaultIsInTable(t *testing.T) {
	if declared := len(faultRows()) - 1; declared != len(fault.Table) { // table.go also declares Table
		t.Errorf("table.go declares %d kinds of fault, but Table has %d rows", declared, len(fault.Table))
	}
}

func isAllowed(dir string, n ast.Node) bool {
	isPure := slices.Contains(pure, dir)
	switch n := n.(type) {
	case *ast.GoStmt, *ast.ChanType:
		return !isPure
	case *ast.BinaryExpr:
		return !isRowOfFaultTable(n.X) && !isRowOfFaultTable(n.Y)
	case *ast.CaseClause:
		return !slices.ContainsFunc(n.List, isRowOfFaultTable)
	case *ast.SelectorExpr:
		x, _ := n.X.(*ast.Ident)
		return !isPure || x == nil || x.Name != "time" || !slices.Contains(clock, n.Sel.Name)
	case *ast.ImportSpec:
		imported, _ := strconv.Unquote(n.Path.Value)
		_, internal, isInternal := strings.Cut(imported, "/deliverytest/internal/")
		switch allowed, isListed := mayImport[dir]; {
		case isInternal && isListed:
			return slices.Contains(allowed, internal)
		case isInternal:
			return slices.Contains(forServers, internal)
		case imported == "testing":
			return dir == "." || dir == "internal/fuzztest"
		}
		return !isPure || slices.Contains(pureImports, imported)
	}
	return true
}

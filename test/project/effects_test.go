package project

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// effectsExempt is the file that lists the Go files which are older than the rule of
// TestNoEffectsInHeads and break it.
const effectsExempt = ".ci/effects-exempt"

// TestNoEffectsInHeads looks for an effect before the semicolon of an if or switch statement. A line
// such as "if p.phase = idle; p.failed {" looks like a test, so a reader overlooks the assignment.
func TestNoEffectsInHeads(t *testing.T) {
	list, err := os.ReadFile(effectsExempt)
	if err != nil {
		t.Fatal(err)
	}
	var exempt []string
	for line := range strings.Lines(string(list)) {
		if !strings.HasPrefix(line, "#") {
			exempt = append(exempt, strings.TrimSpace(line))
		}
	}

	hasEffects := map[string]bool{}
	for _, name := range handWrittenFiles(t) {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, effect := range effectsInHeads(file) {
			hasEffects[name] = true
			if !slices.Contains(exempt, name) {
				t.Errorf("%s: put this statement on a line of its own, before the if or switch", fset.Position(effect.Pos()))
			}
		}
	}
	for _, name := range exempt {
		switch {
		case within(name, "deliverytest"):
			t.Errorf("%s lists %s, but no file of the library is exempt", effectsExempt, name)
		case !hasEffects[name]:
			t.Errorf("remove %s from %s, since it no longer breaks the rule", name, effectsExempt)
		}
	}
}

func TestEffectsInHeads(t *testing.T) {
	for code, want := range map[string]int{
		"if x := f(); x {}":                            0,
		"if _, ok := m[k]; ok {}":                      0,
		"if err = f(); err != nil {}":                  0,
		"if _, err = f(); err != nil {}":               0,
		"if f() { p.x = 1 }":                           0,
		"switch x := f(); x {}":                        0,
		"switch x := v.(type) {}":                      0,
		"switch v := f(); x := v.(type) {}":            0,
		"for p.i = 0; p.i < n; p.i++ {}":               0,
		"if err := do(func() { p.x = 1 }); ok {}":      0,
		"if p.x = 1; ok {}":                            1,
		"if p.x, err = f(); err != nil {}":             1,
		"if err, (p.x) = f(); err != nil {}":           1,
		"if m[k] = 1; ok {}":                           1,
		"if *p = 1; ok {}":                             1,
		"if n++; n > 1 {}":                             1,
		"if p.n--; p.n == 0 {}":                        1,
		"if n += 2; n > 1 {}":                          1,
		"if f(); ok {}":                                1,
		"if _ = f(); ok {}":                            1,
		"if c <- 1; ok {}":                             1,
		"if <-c; ok {}":                                1,
		"if ok {} else if p.x = 1; ok {}":              1,
		"switch p.x = f(); {}":                         1,
		"switch f(); x := v.(type) {}":                 1,
		"go func() { if f(); ok { if g(); ok {} } }()": 2,
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func _() { "+code+" }", 0)
		if err != nil {
			t.Fatal(err)
		}
		if got := len(effectsInHeads(file)); got != want {
			t.Errorf("%s has %d effects in heads, want %d", code, got, want)
		}
	}
}

// handWrittenFiles returns the Go files of all modules in the repository, tests included. It leaves
// out what builds write, and the linter's test data, which has to show every style of code.
func handWrittenFiles(t *testing.T) []string {
	var names []string
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if !entry.IsDir() {
			if path.Ext(name) == ".go" {
				names = append(names, name)
			}
			return nil
		}
		isHidden := strings.HasPrefix(entry.Name(), ".")
		isBuilt := name == "bin" || name == "dist" || name == "site" || entry.Name() == "node_modules"
		isLinterInput := entry.Name() == "testdata" && !within(name, "deliverytest")
		if isHidden || isBuilt || isLinterInput {
			return fs.SkipDir
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}

// effectsInHeads returns the init statements of the if and switch statements in file that hide an effect.
func effectsInHeads(file *ast.File) []ast.Stmt {
	var effects []ast.Stmt
	for node := range ast.Preorder(file) {
		var init ast.Stmt
		switch node := node.(type) {
		case *ast.IfStmt:
			init = node.Init
		case *ast.SwitchStmt:
			init = node.Init
		case *ast.TypeSwitchStmt:
			init = node.Init
		}
		if init != nil && !onlyNamesValues(init) {
			effects = append(effects, init)
		}
	}
	return effects
}

// onlyNamesValues reports whether stmt does nothing but give values to plain variables, as x := f() and
// _, err = f() do. An assignment that discards every value, such as _ = f(), is made only for its effect.
func onlyNamesValues(stmt ast.Stmt) bool {
	assignment, ok := stmt.(*ast.AssignStmt)
	if !ok || assignment.Tok != token.DEFINE && assignment.Tok != token.ASSIGN {
		return false
	}
	keepsValue := false
	for _, target := range assignment.Lhs {
		variable, ok := ast.Unparen(target).(*ast.Ident)
		if !ok {
			return false
		}
		if variable.Name != "_" {
			keepsValue = true
		}
	}
	return keepsValue
}

package load

import (
	"fmt"
	"go/ast"
	"go/parser"
	"testing"
)

// describeSyntax lists each node of f with its line and column.
func describeSyntax(f *file) []string {
	lines := []string{f.syntax.GoVersion}
	for n := range ast.Preorder(f.syntax) {
		line := fmt.Sprintf("%T at %v", n, f.tokens.Position(n.Pos()))
		if id, ok := n.(*ast.Ident); ok {
			line += id.Name
		} else if lit, ok := n.(*ast.BasicLit); ok {
			line += lit.Value
		}
		lines = append(lines, line)
	}
	return lines
}

func TestKeptTextHasTheSameSyntax(t *testing.T) {
	for _, src := range []string{
		"package p; import \"io\"; type A io.Reader; type b int; type C int",
		"\ufeffpackage p\r\n\r\nconst A = `a\r\nb\r\n`\r\nconst B = `\r`; const C = 1",
		"//go:build linux && go1.21\n\npackage p\n\nfunc F[T any](T) { _ = 1 }\nfunc G()",
		"package p\n\nconst (A = iota; b; C); var (D = 1; e = 2; F = 3); type (G int)\nvar (\n\th int\n)",
		"package p\n\nvar A, B = []int{1,\n2}, func() int {\n\treturn 1\n}()\nvar C int = f(\n1)\nvar D = [...]int{1, 2}",
		"package p\n\nvar A = &[len([0]int{})]struct{ x int }{{1}}\nvar B = f(func() { g() }, T{X: 1})",
		"package p\n\ntype T struct {\n\tA int `x:\"é\"` /* é\n*/\n}\n\n/* é */ func (T) M() { /* } */ }; func (T) m() {}",
		"package p\n\n//line other.go:90\nvar A /*line x.go:1:1*/ = 1\n",
	} {
		n := &node{base: 1}
		n.addDeclarations("p.go", []byte(src))
		f := n.files[0]
		decls := indexDecls(n)
		decls.keep(true, nil, func(*node, string) {})
		decls.dropUnkept()
		text := f.keptText()
		restored := parseAt(1, "p.go", text, parser.SkipObjectResolution)
		if diff := difference(describeSyntax(restored), describeSyntax(f)); diff != "" || len(f.errors)+len(restored.errors) > 0 {
			t.Errorf("%q has become %q, with errors %v and %v:\n%s", src, text, f.errors, restored.errors, diff)
		}
	}
}

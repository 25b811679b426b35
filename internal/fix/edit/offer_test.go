package edit

import (
	"fmt"
	"go/ast"
	"path/filepath"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// replacing returns edits that replace the first occurrence of old in f.
func replacing(f *File, old, text string) *Edits {
	at := strings.Index(string(f.Text), old)
	e := f.Edits()
	e.add(at, at+len(old), text)
	return e
}

func TestMixedLineEndings(t *testing.T) {
	const text = "\uFEFFpackage p\n\r\nfunc one() int {\r\n\treturn 1\r\n}\n"
	p, dir := load(t, map[string]string{"a.go": text})
	f := p.File(filepath.Join(dir, "a.go"))
	plan := NewPlan([]*Package{p}, []finding.Finding{{Fixes: replacing(f, "return 1", "n := 1\n\treturn n").Safe("m")}})
	if got, want := string(plan.New[f.Name]), strings.Replace(text, "return 1", "n := 1\r\n\treturn n", 1); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExcerpt(t *testing.T) {
	const text = `package p

import "a/b"

type T struct{ n int }

func (t *T) get() int {
	v := b.V
	return v + 1
}

func use(t *T) int { return t.get() }
`
	p, dir := loadWith(t, map[string]string{"a.go": text}, others("a/b"))
	f := p.File(filepath.Join(dir, "a.go"))
	for _, test := range []struct {
		name, old, text  string
		inExcerpt, valid bool
	}{
		{"unexported names", "+ 1", "+ t.n + t.get() + use(&T{n: 1})", true, true},
		{"wrong type", "+ 1", `+ ""`, false, false},
		{"unused variable", "v + 1", "1", false, false},
		{"unused import", "b.V", "2", false, false},
		{"misformatted", "+ 1", "+1", false, false},
		{"signature breaks a caller", "get()", "get(int)", false, false},
		{"compatible signature", "get()", "get(...int)", false, true},
	} {
		e := replacing(f, test.old, test.text)
		if inExcerpt, valid := f.validInExcerpt(e.list), e.Safe("m") != nil; inExcerpt != test.inExcerpt || valid != test.valid {
			t.Errorf("%s: valid in the excerpt %v, valid %v", test.name, inExcerpt, valid)
		}
	}
}

// BenchmarkFixes offers and plans one fix per function of a file. The time per fix
// should not depend on their number.
func BenchmarkFixes(b *testing.B) {
	for _, n := range []int{75, 300, 1200} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			text := "package p\n"
			for i := range n {
				text += fmt.Sprintf("\nfunc f%d(n int) int {\n\tif n > 0 {\n\t\tn--\n\t}\n\treturn n\n}\n", i)
			}
			p, _ := load(b, map[string]string{"a.go": text})
			for b.Loop() {
				var list []finding.Finding
				for _, d := range p.Files[0].Decls {
					stmt := d.(*ast.FuncDecl).Body.List[1]
					e := p.At(p.Fset.Position(stmt.Pos())).Edits()
					e.InsertBefore(stmt, "n++")
					list = append(list, finding.Finding{Fixes: e.Safe("m")})
				}
				if got := len(NewPlan([]*Package{p}, list).Fixed); got != n {
					b.Fatalf("%d of %d fixes planned", got, n)
				}
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*n), "µs/fix")
		})
	}
}

func TestWhyInvalidBlamesGofmtOnlyIfUnformatted(t *testing.T) {
	for source, want := range map[string]bool{"package p\n\nvar a = 1\n": false, "package p\n\nvar a=1\n": true} {
		p, _ := load(t, map[string]string{"a.go": source})
		why := p.File(p.Fset.File(p.Files[0].FileStart).Name()).Edits().WhyInvalid()
		if strings.Contains(why, "gofmt") != want {
			t.Errorf("%q: %s", source, why)
		}
	}
}

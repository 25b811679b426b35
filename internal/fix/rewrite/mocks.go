package rewrite

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// UpdateMocks makes the expectations of gomock and testify accept any context for the
// methods that the plan's fixes call with a new one. Test files are not type-checked, so
// methods match by name, and only in the package that makes the call.
func UpdateMocks(p *edit.Plan) error {
	methods := map[string][]string{}
	for _, f := range p.Fixed {
		for _, call := range f.Fixes[0].NewContexts {
			methods[call.Dir] = append(methods[call.Dir], call.Method)
		}
	}
	for dir, names := range methods {
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}
		for _, entry := range entries {
			if !entry.Type().IsRegular() || !strings.HasSuffix(entry.Name(), "_test.go") {
				continue
			}
			name := filepath.Join(dir, entry.Name())
			text, err := os.ReadFile(name)
			if err != nil {
				return err
			}
			if edits := anyContext(text, names); len(edits) > 0 {
				p.Old[name] = text
				p.New[name], _ = edit.Apply(text, edits)
			}
		}
	}
	return nil
}

// anyContext returns the edits of one test file, in order.
func anyContext(text []byte, methods []string) []finding.Edit {
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil || ast.IsGenerated(file) {
		return nil
	}
	var gomock, testify string
	for _, spec := range file.Imports {
		switch imported, _ := strconv.Unquote(spec.Path.Value); {
		case spec.Name != nil && spec.Name.Name != path.Base(imported):
		case strings.HasSuffix(imported, "/mock/gomock"):
			gomock = "gomock.Any()"
		case imported == "github.com/stretchr/testify/mock":
			testify = "mock.Anything"
		}
	}
	var edits []finding.Edit
	for _, decl := range file.Decls {
		matchers := map[ast.Expr]string{}
		uses := map[string]int{} // of identifiers and contexts, without those to be replaced
		for n := range ast.Preorder(decl) {
			if x, ok := n.(ast.Expr); ok && isPlainContext(x) {
				uses[types.ExprString(x)]++
			}
			method, arg, typed := expectation(n)
			matcher := testify
			if typed && gomock != "" {
				matcher = gomock
			}
			if matcher != "" && slices.Contains(methods, method) && isPlainContext(arg) {
				matchers[arg] = matcher
				uses[types.ExprString(arg)]--
			}
		}
		for arg, matcher := range matchers {
			// Keep the last use of a variable or an import, so that the file still compiles.
			_, isVariable := arg.(*ast.Ident)
			if left := uses[types.ExprString(arg)]; left > 1 || left == 1 && !isVariable {
				edits = append(edits, finding.Edit{Start: int(arg.Pos() - file.FileStart), End: int(arg.End() - file.FileStart), NewText: matcher})
			}
		}
	}
	edit.SortEdits(edits)
	return edits
}

// expectation returns the method and first argument of m.On("M", x), or of the typed
// form m.EXPECT().M(x), which both libraries have.
func expectation(n ast.Node) (method string, arg ast.Expr, typed bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) == 0 {
		return "", nil, false
	}
	switch sel, ok := call.Fun.(*ast.SelectorExpr); {
	case ok && strings.HasSuffix(types.ExprString(sel.X), ".EXPECT()"):
		return sel.Sel.Name, call.Args[0], true
	case ok && sel.Sel.Name == "On" && len(call.Args) > 1:
		method, _ = strconv.Unquote(types.ExprString(call.Args[0]))
		return method, call.Args[1], false
	}
	return "", nil, false
}

// isPlainContext reports whether x can be a context rather than a call of a matcher.
func isPlainContext(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.Ident:
		return true
	case *ast.CallExpr:
		return len(x.Args) == 0 && slices.Contains([]string{"context.Background", "context.TODO", "t.Context"}, types.ExprString(x.Fun))
	}
	return false
}

// InterfaceCalls returns the calls of interface methods that get a context,
// in a region and in the functions of its package that it calls.
func InterfaceCalls(s *edit.Site, region []ast.Node) []finding.MethodCall {
	var calls []finding.MethodCall
	work := slices.Clone(region)
	for i := 0; i < len(work); i++ {
		for call := range edit.All[*ast.CallExpr](work[i]) {
			if len(call.Args) == 0 || !edit.IsContext(s.Info.TypeOf(call.Args[0])) {
				continue
			}
			if method, sel := s.Method(call); method != nil && types.IsInterface(s.Info.TypeOf(sel.X)) {
				calls = append(calls, finding.MethodCall{Dir: filepath.Dir(s.Name), Method: method.Name()})
			} else if decl := s.Decl(call); decl != nil && !slices.Contains(work, ast.Node(decl)) {
				work = append(work, decl)
			}
		}
	}
	return calls
}

package engine

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"testing"

	"golang.org/x/tools/go/analysis"
)

func TestModuleUnderNogo(t *testing.T) {
	execRoot := t.TempDir()
	t.Chdir(execRoot)
	for _, test := range []struct {
		file, path, module string
		isOwn              bool
	}{
		{"main.go", "example.com/shop", "example.com/shop", true},
		{"internal/orders/place.go", "example.com/shop/internal/orders", "example.com/shop", true},
		{filepath.Join(execRoot, "orders/place.go"), "example.com/shop/orders", "example.com/shop", true},
		{"bazel-out/k8-fastbuild/bin/orders/orders.pb.go", "example.com/shop/orders", "example.com/shop", true},
		{"src/go/orders/place.go", "example.com/orders", "", true},
		{"internal/external/client.go", "example.com/shop/internal/external", "example.com/shop", true},
		{"external/gazelle++go_deps+com_example_queue/queue.go", "example.com/queue", "", false},
		{"bazel-out/k8-fastbuild/bin/external/com_example_queue/queue.pb.go", "example.com/queue", "", false},
		{"vendor/example.com/queue/queue.go", "example.com/queue", "", false},
	} {
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, filepath.FromSlash(test.file), "package p", 0)
		if err != nil {
			t.Fatal(err)
		}
		pass := &analysis.Pass{Fset: fset, Files: []*ast.File{file}, Pkg: types.NewPackage(test.path, "p")}
		if moduleOf(pass) != test.module || IsOwn(pass) != test.isOwn {
			t.Errorf("%+v: module %q, own %v", test, moduleOf(pass), IsOwn(pass))
		}
	}
}

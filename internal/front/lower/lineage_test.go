package lower

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"testing"

	"golang.org/x/tools/go/ssa"
	"golang.org/x/tools/go/ssa/ssautil"
)

// TestIsRemoteCall checks methods of a library that take no context.
func TestIsRemoteCall(t *testing.T) {
	const src = `package api
import "net/http"
type Client struct{ http *http.Client }
type Table struct{ rows map[string]int }
func (*Client) Balance(accountID string) (int, error)
func (*Client) Decode(body string) (int, error)
func (*Table) Balance(accountID string) (int, error)
func request(c *Client) { c.Balance("") }
func decode(c *Client)  { c.Decode("") }
func local(t *Table)    { t.Balance("") }`
	fset := token.NewFileSet()
	config := &types.Config{Importer: httpOnly{}}
	file, err := parser.ParseFile(fset, "api.go", src, 0)
	if err != nil {
		t.Fatal(err)
	}
	pkg, _, err := ssautil.BuildPackage(config, fset, types.NewPackage("example.org/api", ""), []*ast.File{file}, 0)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]bool{"request": true, "decode": false, "local": false} {
		call := pkg.Func(name).Blocks[0].Instrs[0].(*ssa.Call)
		if got := new(programIndex).isRemoteCall(call.Common()); got != want {
			t.Errorf("%s: got %t, want %t", name, got, want)
		}
	}
}

// httpOnly imports a package net/http that declares only Client.
type httpOnly struct{}

func (httpOnly) Import(string) (*types.Package, error) {
	pkg := types.NewPackage("net/http", "http")
	client := types.NewNamed(types.NewTypeName(token.NoPos, pkg, "Client", nil), types.NewStruct(nil, nil), nil)
	pkg.Scope().Insert(client.Obj())
	pkg.MarkComplete()
	return pkg, nil
}

package lower

import (
	"go/ast"
	"go/constant"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/base/crash"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// rowTypes returns the struct types of the project, with the tables that they name.
func rowTypes(units []*Unit) catalog.RowTypes {
	rows := catalog.RowTypes{}
	for _, u := range units {
		if !u.Own && !u.Target && !u.Sibling {
			continue
		}
		_ = crash.Try(func() { addRowTypes(rows, u) }) // lowering reports a malformed unit
	}
	return rows
}

func addRowTypes(rows catalog.RowTypes, u *Unit) {
	for _, name := range u.Types.Scope().Names() {
		if obj, ok := u.Types.Scope().Lookup(name).(*types.TypeName); ok {
			if t, ok := obj.Type().Underlying().(*types.Struct); ok {
				rows.Add(name, catalog.TableInTags(t))
			}
		}
	}
	for _, f := range u.Files {
		for _, decl := range f.Decls {
			if d, ok := decl.(*ast.FuncDecl); ok && d.Name.Name == catalog.TableNameMethod && d.Recv.NumFields() == 1 {
				rows.Add(ssax.TypeName(u.Info.TypeOf(d.Recv.List[0].Type)), returnedString(u.Info, d))
			}
		}
	}
}

// returnedString returns the first constant string that d returns, or "".
func returnedString(info *types.Info, d *ast.FuncDecl) string {
	for n := range ast.Preorder(d) {
		if ret, ok := n.(*ast.ReturnStmt); ok && len(ret.Results) == 1 {
			if v := info.Types[ret.Results[0]].Value; v != nil && v.Kind() == constant.String {
				return constant.StringVal(v)
			}
		}
	}
	return ""
}

package lower

import (
	"go/types"
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// bindNamedParams resolves the named placeholders of statements to the fields of the struct
// or map that c passes last, as in NamedExec("UPDATE t SET a = :a", row).
func (q *queryReader) bindNamedParams(v *ir.Operands, statements []sqltext.Statement, c *ssa.CallCommon) {
	if len(v.Params) != 1 || v.Params[0] == nil || c.Signature().Variadic() || len(c.Args) == 0 {
		return
	}
	row, bound := ssax.Unbox(c.Args[len(c.Args)-1]), &ir.Lineage{}
	for _, s := range statements {
		for _, column := range slices.Concat(s.Set, s.Compared, s.ConflictSet) {
			if column.ParamName == "" {
				continue
			}
			field := fieldForPlaceholder(ssax.ElementType(row.Type()), column.ParamName)
			if hasNamedEntries(row.Type()) {
				field = column.ParamName
			}
			if field == "" {
				return
			}
			bound.AddField(column.ParamName, v.Params[0].Field(field), 0)
		}
	}
	if len(bound.Fields) > 0 {
		v.Params = []*ir.Lineage{bound}
	}
}

// fieldForPlaceholder returns the field of the struct t that a placeholder names, or "". The
// fields of an embedded struct count as its own.
func fieldForPlaceholder(t types.Type, name string) string {
	s, ok := t.Underlying().(*types.Struct)
	if !ok {
		return ""
	}
	for i := range s.NumFields() {
		f := s.Field(i)
		tag := taggedName(s, i, catalog.ColumnTag)
		if tag == name || tag == "" && catalog.SameName(f.Name(), name) {
			return f.Name()
		}
		if f.Embedded() && tag == "" {
			if inner := fieldForPlaceholder(f.Type(), name); inner != "" {
				return inner
			}
		}
	}
	return ""
}

// nameBinder returns the call, such as sqlx.Named(text, row), that has produced the text v, or nil.
func (q *queryReader) nameBinder(v ssa.Value) *ssa.CallCommon {
	call, _ := ssax.CallOf(v)
	if call == nil || hasBody(call) {
		return nil
	}
	if q.entries.of(&call.Call).IsIn(catalog.NameBinders) {
		return &call.Call
	}
	return q.nameBinder(argAt(&call.Call, ssax.Param(call.Call.Signature(), ssax.IsString))) // Rebind or In
}

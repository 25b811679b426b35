package publishoutsidetxfix

import (
	"go/ast"
	"go/constant"
	"go/types"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A replacement is a publish that a fix replaces with a call of an outbox writer.
type replacement struct {
	Publish *edit.Site
	Writer  facts.OutboxWriter
	Func    *types.Func
	// Params maps the index of each argument of the publish to the parameter of Func that
	// receives it unchanged.
	Params map[int]int
}

// RoundTrips reports whether each argument of the publish reaches the relay's call
// unchanged: the writer inserts it into a column, and the relay scans that column into
// the argument at the same position.
func (r replacement) RoundTrips(send *edit.Site) bool {
	table, columns := r.StoredColumns()
	if len(send.Call.Args) != len(r.Publish.Call.Args) {
		return false
	}
	for i, arg := range send.Call.Args {
		if edit.IsContext(send.Info.TypeOf(arg)) {
			continue
		}
		j, ok := r.Params[i]
		query, column := scannedColumn(send.Module, origin.OriginOf(send.Module, send.Package, arg))
		if !ok || column == "" || !ir.TableIn(&query).MustBe(table) {
			return false
		}
		param := r.Func.Signature().Params().At(j)
		filtered := slices.ContainsFunc(query.Compared, func(c sqltext.Column) bool { return c.Name == column })
		if columns[column] != param || filtered || types.IsInterface(param.Type()) {
			return false
		}
	}
	return true
}

// IsAlteredBy reports whether the relay's call has another constant than the publish, or joins or encodes values.
func (r replacement) IsAlteredBy(send *edit.Site) bool {
	for i, arg := range send.Call.Args[:min(len(send.Call.Args), len(r.Publish.Call.Args))] {
		theirs, ours := send.Info.Types[arg].Value, r.Publish.Info.Types[r.Publish.Call.Args[i]].Value
		isOtherConstant := theirs != nil && (ours == nil || theirs.ExactString() != ours.ExactString())
		_, maker := origin.OriginOf(send.Module, send.Package, arg).Call()
		if isOtherConstant || maker != nil && facts.Encodes(maker) || edit.Is[*ast.BinaryExpr](arg) {
			return true
		}
	}
	return false
}

// MayMerge reports whether the writer's INSERT drops or replaces a row on a conflict.
func (r replacement) MayMerge() bool {
	insert := r.Publish.Module.Site(r.Writer.Insert)
	if insert == nil {
		return false
	}
	text, _ := facts.FirstText(insert.Package, insert.Call)
	return slices.ContainsFunc(sqltext.ParseText(text), func(s sqltext.Statement) bool { return s.Conflict != "" })
}

// IsFilteredBy reports whether a relay's query has a condition on a part of the message.
func (r replacement) IsFilteredBy(read *edit.Site) bool {
	_, columns := r.StoredColumns()
	isStored := func(c sqltext.Column) bool { return columns[c.Name] != nil }
	return edit.Contains(read.Call, func(call *ast.CallExpr) bool {
		text, _ := facts.FirstText(read.Package, call)
		return slices.ContainsFunc(sqltext.ParseText(text), func(s sqltext.Statement) bool { return slices.ContainsFunc(s.Compared, isStored) })
	})
}

// argument returns what the publish gives to a parameter of the writer, or nil.
func (r replacement) argument(param *types.Var) ast.Expr {
	for i, j := range r.Params {
		if r.Func.Signature().Params().At(j) == param && i < len(r.Publish.Call.Args) {
			return r.Publish.Call.Args[i]
		}
	}
	return nil
}

// MayBeOtherThanJSON reports whether the publish gives a parameter of the writer a value that no JSON encoder has made.
func (r replacement) MayBeOtherThanJSON(param *types.Var) bool {
	_, fn := origin.OriginOf(r.Publish.Module, r.Publish.Package, r.argument(param)).Call()
	return r.argument(param) != nil && !encodesJSON(fn)
}

// Violates reports whether the publish gives a parameter of the writer a nil or a constant that its column refuses.
func (r replacement) Violates(param *types.Var, column sqltext.ColumnDef) bool {
	s, arg := r.Publish, r.argument(param)
	if value := s.Info.Types[arg].Value; value != nil && value.Kind() == constant.String {
		text := constant.StringVal(value)
		return column.Precision > 0 && len(text) > column.Precision || column.Values != nil && !slices.Contains(column.Values, text)
	}
	_, isSlice := param.Type().Underlying().(*types.Slice)
	startsNil := func(spec *ast.ValueSpec) bool {
		return spec.Values == nil && edit.Declares(spec, origin.ObjectOf(s.Package, arg))
	}
	return column.NotNull && isSlice && (s.Info.Types[arg].IsNil() || edit.Contains(s.Body(), startsNil))
}

// StoredColumns returns the table of the writer's INSERT and the variables that it stores
// unchanged, by column. The INSERT must run unconditionally, as the first statement.
func (r replacement) StoredColumns() (table ir.TableID, columns map[string]*types.Var) {
	insert := r.Publish.Module.Site(r.Writer.Insert)
	if insert == nil {
		return ir.TableID{}, nil
	}
	stmt, args := plainStatement(insert.Package, insert.Call)
	if list, i := insert.Block(); list == nil || list[i] != insert.Body().List[0] || stmt.Conflict != "" {
		return ir.TableID{}, nil
	}
	columns = map[string]*types.Var{}
	for _, c := range stmt.Set {
		if c.From != sqltext.FromParam || c.Param < 1 || c.Param > len(args) {
			continue
		}
		if v := insert.Var(args[c.Param-1]); v != nil {
			columns[c.Name] = v
		}
	}
	return ir.TableIn(&stmt), columns
}

// scannedColumn returns the query and the column that a value is scanned from, or "".
func scannedColumn(m *edit.Module, value origin.Origin) (sqltext.Statement, string) {
	scan, fn := value.Call()
	if fn == nil || !value.Out || fn.Name() != "Scan" {
		return sqltext.Statement{}, ""
	}
	rows := origin.OriginOf(m, value.Pkg, edit.ReceiverOf(scan))
	query, _ := rows.Call()
	if query == nil {
		return sqltext.Statement{}, ""
	}
	stmt, _ := plainStatement(rows.Pkg, query)
	if len(stmt.Selected) != len(scan.Args) {
		return sqltext.Statement{}, ""
	}
	return stmt, stmt.Selected[value.Index]
}

// computes matches SQL that may convert or rename a value, which sqltext looks through.
var computes = regexp.MustCompile(`(?i)\bas\b|::|\|\||(?s:\bvalues\s*\(.*\(\s*[$?])`)

// plainStatement returns the constant SQL statement that a call runs and the arguments after
// it. The statement is empty if there is none or if it may convert values.
func plainStatement(p *edit.Package, call *ast.CallExpr) (sqltext.Statement, []ast.Expr) {
	text, args := facts.FirstText(p, call)
	if list := sqltext.ParseText(text); len(list) == 1 && !computes.MatchString(text) && !call.Ellipsis.IsValid() {
		return list[0], args
	}
	return sqltext.Statement{}, nil
}

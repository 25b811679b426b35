package rewrite

import (
	"cmp"
	"errors"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A Gorm is an update such as db.Model(&Order{}).Where("id = ?", id).Update("status", s). Its
// methods are like those of [SQL].
type Gorm struct {
	// Model is the type that the chain passes to Model, or nil.
	Model types.Type

	site   *edit.Site
	values map[string]facts.Operand // by column; the text is "" unless it can be evaluated twice
	// added is a new pair of the map, and where holds the arguments of a new call of Where.
	added string
	where []string
}

// IsGormUpdate reports whether the call at s is one of gorm's updates of columns.
func IsGormUpdate(s *edit.Site) bool {
	return s.Is(s.Call, "gorm.io/gorm", "DB", "Update", "UpdateColumn", "Updates", "UpdateColumns")
}

// AmendGorm is like [AmendSQL] for a call that satisfies [IsGormUpdate].
func AmendGorm(s *edit.Site) (*Gorm, error) {
	u, hasKey := &Gorm{site: s, values: map[string]facts.Operand{}}, false
	for call := s.Call; call != nil; call = receiverCall(call) {
		switch is := func(names ...string) bool { return s.Is(call, "gorm.io/gorm", "DB", names...) }; {
		case is("Or", "Clauses", "Scopes", "Select", "Omit"):
			return nil, errors.New(s.CalleeName(call) + " could change what an added condition or column means")
		case is("Model"):
			u.Model = s.Info.TypeOf(call.Args[0])
			hasKey = hasKey || isFound(s, call.Args[0])
		case is("Where"):
			hasKey = true
		}
	}
	if !hasKey {
		return nil, errors.New("the update's call chain has no Where, so with a guard gorm might no longer refuse to change all rows for an empty key")
	}
	pairs := []ast.Expr{&ast.KeyValueExpr{Key: s.Call.Args[0], Value: edit.Final(s.Call.Args)}}
	if lit, ok := s.Call.Args[0].(*ast.CompositeLit); ok && len(lit.Elts) > 0 {
		pairs = lit.Elts
	}
	for _, x := range pairs {
		pair, ok := x.(*ast.KeyValueExpr)
		if !ok || s.Info.Types[pair.Key].Value == nil {
			return nil, errors.New("the update does not name its columns as constants in the call, so the fix cannot tell which ones gorm sets")
		}
		value := facts.Operand{Type: s.Info.TypeOf(pair.Value), Expr: pair.Value}
		if edit.Plain(pair.Value) {
			value.Text = s.Source(pair.Value)
		}
		u.values[constant.StringVal(s.Info.Types[pair.Key].Value)] = value
	}
	return u, nil
}

// isFound reports whether a model has its key: a query has filled it, and the function ends if that finds no row.
func isFound(s *edit.Site, model ast.Expr) bool {
	address, ok := model.(*ast.UnaryExpr)
	if !ok || s.Var(address.X) == nil {
		return false
	}
	isPart := func(x ast.Expr) bool { return s.Var(edit.Root(x)) == s.Var(address.X) }
	if edit.Contains(s.Syntax, func(assign *ast.AssignStmt) bool { return slices.ContainsFunc(assign.Lhs, isPart) }) {
		return false
	}
	ahead := s.Ahead()
	if runner := facts.TxRunner(s); runner != nil {
		ahead = append(ahead, runner.Ahead()...)
	}
	return slices.ContainsFunc(origin.Assignments(s.Module, s.Var(address.X)), func(value origin.Origin) bool {
		call, _ := value.Call()
		if call == nil || !s.Is(call, "gorm.io/gorm", "DB", "First", "Take", "Last") || edit.Mentions(call, "Select") {
			return false
		}
		h := facts.HandlingOf(s.Enclosing(call))
		return h != nil && !h.Narrowed && h.Returns() && slices.Contains(ahead, h.Stmt)
	})
}

// Stored returns the Go value for a column. Its type is nil if the update has none.
func (u *Gorm) Stored(column string) facts.Operand { return u.values[column] }

// RelativeColumn returns a column that is set to an SQL expression, or "".
func (u *Gorm) RelativeColumn() string {
	for _, column := range slices.Sorted(maps.Keys(u.values)) {
		if t := u.values[column].Type; t != nil && strings.HasPrefix(edit.TypeName(t), "gorm.io/gorm/clause.") {
			return column
		}
	}
	return ""
}

// Assign makes the update store a Go expression in one more column.
func (u *Gorm) Assign(column, value string) error {
	u.added, u.values[column] = strconv.Quote(column)+": "+value, facts.Operand{Text: value}
	return nil
}

// NewValue returns a placeholder for the value of a column, which the condition must use once.
func (u *Gorm) NewValue(column string) (string, error) {
	if u.values[column].Text == "" {
		return "", errors.New("the new value of " + column + " is not in a variable or field")
	}
	u.where = append(u.where, u.values[column].Text)
	return "?", nil
}

// AndWhere adds a condition on a column that the update sets.
func (u *Gorm) AndWhere(column string, condition func(stored string) string) error {
	if _, ok := u.values[column]; !ok || column != strings.ToLower(column) {
		return errors.New("the update names a field, and the name of its column is not known")
	}
	u.where = slices.Insert(u.where, 0, sqlLiteral(indentSQL(u.site, u.site.Call.Lparen, condition(column)), false))
	return nil
}

// Apply adds the changes to e.
func (u *Gorm) Apply(e *edit.Edits) {
	s, args := u.site, u.site.Call.Args
	_, last := s.Method(s.Call)
	e.Behind(last.X, "."+lineBreak(s, last.X.End(), last.Sel.Pos(), last.Sel)+"Where("+strings.Join(u.where, ", ")+")")
	switch {
	case u.added == "":
	case len(args) == 2:
		e.Behind(last.Sel, "s") // Updates or UpdateColumns
		e.Replace(edit.SpanOf(args), "map[string]"+s.Any()+"{"+s.Source(args[0])+": "+s.Source(args[1])+", "+u.added+"}")
	default:
		appendElement(e, s, args[0].(*ast.CompositeLit), u.added)
	}
}

// lineBreak returns a new line that is indented like n if two positions are on different lines, or else "".
func lineBreak(s *edit.Site, from, to token.Pos, n ast.Node) string {
	if s.Fset.Position(from).Line == s.Fset.Position(to).Line {
		return ""
	}
	return "\n" + s.Indentation(n.Pos())
}

// appendElement adds an element to a literal that has some.
func appendElement(e *edit.Edits, s *edit.Site, lit *ast.CompositeLit, text string) {
	last := edit.Final(lit.Elts)
	e.Behind(last, ","+cmp.Or(lineBreak(s, last.End(), lit.Rbrace, last), " ")+text)
}

// hookMayUsePool reports whether gorm, for the call of s, may run code of the module that uses the
// database other than through the handle that it is given.
func hookMayUsePool(s *edit.Site) bool {
	callback, _, _ := types.LookupFieldOrMethod(s.Info.TypeOf(edit.ReceiverOf(s.Call)), true, nil, "Callback")
	if callback != nil && origin.Uses(s.Module, callback) > 0 {
		return true
	}
	isGiven := func(v *types.Var) bool { return v.Kind() == types.ParamVar }
	usesPool := func(c *edit.Site) bool { return !c.UsesVar(c.Call, isGiven) }
	isSuchHook := func(method *types.Selection) bool {
		if !catalog.GormHooks.Has(method.Obj().Name()) {
			return false
		}
		hook := s.Module.FuncAt(s.Fset.Position(method.Obj().Pos()))
		return hook != nil && slices.ContainsFunc(facts.OuterCalls(hook.File, hook.Node, facts.ReadsStore|facts.Durable), usesPool)
	}
	return edit.Contains(s.Call, func(model ast.Expr) bool {
		tv := s.Info.Types[model]
		return tv.IsValue() && slices.ContainsFunc(typeutil.IntuitiveMethodSet(ssax.ItemType(tv.Type), nil), isSuchHook)
	})
}

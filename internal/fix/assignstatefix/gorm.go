package assignstatefix

import (
	"go/ast"
	"go/constant"
	"go/types"
	"slices"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// A gormUpdate is a chain such as db.Model(&Order{}).Where("id = ?", id).UpdateColumn("status", s).
type gormUpdate struct {
	site *edit.Site
	// columns and values are the assignments, which name their columns by constants.
	columns []string
	values  []ast.Expr
}

// isGuardable reports whether a site is a gorm update that can take a condition. The chain
// must have a Where: without one gorm refuses to update a model whose key is zero, and a
// guard would turn that error into an update of all rows. Or and Clauses could change what
// an added condition means.
func isGuardable(site *edit.Site) bool {
	chain := chainOf(site.Call)
	return site.Is(site.Call, "gorm.io/gorm", "DB", "Update", "UpdateColumn", "Updates", "UpdateColumns") &&
		hasCall(chain, "Where") && !hasCall(chain, "Or") && !hasCall(chain, "Clauses")
}

// gormUpdateOf returns the guardable update of named columns that a site makes, or nil.
func gormUpdateOf(site *edit.Site) *gormUpdate {
	if !isGuardable(site) {
		return nil
	}
	u, args := &gormUpdate{site: site}, site.Call.Args
	var names []ast.Expr
	if len(args) == 2 {
		names, u.values = args[:1], args[1:]
	} else if lit, ok := args[0].(*ast.CompositeLit); ok {
		for _, element := range lit.Elts {
			pair, ok := element.(*ast.KeyValueExpr)
			if !ok {
				return nil
			}
			names, u.values = append(names, pair.Key), append(u.values, pair.Value)
		}
	}
	for _, name := range names {
		value := site.Info.Types[name].Value
		if value == nil || value.Kind() != constant.String {
			return nil
		}
		u.columns = append(u.columns, constant.StringVal(value))
	}
	return u
}

// plainValue returns the value of a column if it is a variable or field, which a condition
// can evaluate again, or else nil.
func (u *gormUpdate) plainValue(column string) ast.Expr {
	if i := slices.Index(u.columns, column); i >= 0 && edit.Plain(u.values[i]) {
		return u.values[i]
	}
	return nil
}

// where returns the fix that adds a condition, whose placeholder stands for value.
func (u *gormUpdate) where(message, column, condition string, value ast.Expr) []finding.Fix {
	if declined := u.checkAbsolute(); declined != nil {
		return declined
	}
	return addWhere(u.site.Edits(), u.site, message, column, condition, u.site.Source(value))
}

// checkAbsolute declines if a value may be computed from the stored one.
func (u *gormUpdate) checkAbsolute() []finding.Fix {
	if slices.ContainsFunc(u.values, func(v ast.Expr) bool { return edit.Mentions(v, "Expr") }) {
		return fix.Decline("the update also stores an SQL expression, which a late message may still have to apply", "split it into two updates")
	}
	return nil
}

// followTransitions guards an update whose new state comes from the message.
func (u *gormUpdate) followTransitions(column string, c stateOrder) []finding.Fix {
	value := u.plainValue(column)
	if value == nil || !ssax.IsString(u.site.Info.TypeOf(value)) {
		return fix.Decline("the new value of "+column+" is not a string in a variable or field", nextGuard)
	}
	return u.where(transitionMessage, column, transitionCondition(c, column, "?"), value)
}

// skipNewer guards an update that stores the version of the message.
func (u *gormUpdate) skipNewer(version string) []finding.Fix {
	value := u.plainValue(version)
	if value == nil || !isInteger(u.site.Info.TypeOf(value)) && !edit.IsTime(u.site.Info.TypeOf(value)) {
		return fix.Decline("the new value of "+version+" is not an integer or a time in a variable or field", nextGuard)
	}
	return u.where(versionMessage, version, orNull(version, " <= ?"), value)
}

// model returns the type that the chain passes to Model, or nil.
func (u *gormUpdate) model() types.Type {
	for call := range edit.All[*ast.CallExpr](u.site.Call) {
		if u.site.Is(call, "gorm.io/gorm", "DB", "Model") {
			return u.site.Info.TypeOf(call.Args[0])
		}
	}
	return nil
}

// addVersion stores and compares the message's version, in a column that the model has.
func (u *gormUpdate) addVersion(o *finding.Overwrite, name string) []finding.Fix {
	s := u.site
	var field *types.Var
	if model := u.model(); model != nil {
		field = versionField(model, name)
	}
	switch {
	case field == nil:
		return fix.Decline("the model has no integer or time for "+name, "add one, and store the message's version in it")
	case isAutoUpdated(s, u.model(), field.Name(), o.Table):
		return declineLocalVersion("the ORM", field.Name())
	case len(u.columns) == 0:
		return declineStatement()
	}
	value, declined := uncopiedVersion(s, field, o, name)
	if declined == nil {
		declined = u.checkAbsolute()
	}
	if declined != nil {
		return declined
	}
	e, pair := s.Edits(), strconv.Quote(name)+": "+value
	if args := s.Call.Args; len(args) == 2 {
		e.Behind(chainOf(s.Call)[0].Sel, "s") // Updates or UpdateColumns
		e.Replace(edit.SpanOf(args), "map[string]"+s.Any()+"{"+s.Source(args[0])+": "+s.Source(args[1])+", "+pair+"}")
	} else if last := edit.Final(u.values); s.Fset.Position(last.End()).Line < s.Fset.Position(args[0].End()).Line {
		e.Behind(last, ",\n"+pair)
	} else {
		e.Behind(last, ", "+pair)
	}
	return edit.Assuming(addWhere(e, s, versionMessage, name, orNull(name, " <= ?"), value), supersedes(o), name+" holds only values of "+value)
}

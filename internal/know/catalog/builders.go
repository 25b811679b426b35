package catalog

import "strings"

// This file holds the vocabulary of the query builders that lowering translates to SQL.

// The libraries whose entries are made from generated code.
const (
	EntBuilders     = "ent-builders"
	SQLBoilerModels = "sqlboiler-models"
)

// The packages and types of ent.
const (
	// EntSchemaPackage declares the types in which ent describes tables.
	EntSchemaPackage = "entgo.io/ent/dialect/sql/schema"
	// EntTx, EntDriver and EntQuerier have the methods that a generated client forwards to.
	EntTx      = "entgo.io/ent/dialect/sql.Tx"
	EntDriver  = "entgo.io/ent/dialect/sql.Driver"
	EntQuerier = "entgo.io/ent/dialect/sql.ExecQuerier"
)

// SquirrelPackage is the import path of squirrel.
const SquirrelPackage = "github.com/Masterminds/squirrel"

// EntPredicate splits the name of a generated predicate into its field and SQL operator.
func EntPredicate(name string) (field, op string) {
	for _, o := range []struct{ suffix, op string }{ // the first match applies
		{"NEQ", "<>"}, {"EQ", "="}, {"LTE", "<="}, {"GTE", ">="}, {"LT", "<"}, {"GT", ">"},
		{"NotIn", "not in"}, {"In", "in"}, {"IsNil", "is"}, {"NotNil", "is not"},
	} {
		if field, ok := strings.CutSuffix(name, o.suffix); ok {
			return field, o.op
		}
	}
	return name, "="
}

// EntSetter returns the field that a generated setter changes, and whether the setter
// replaces its value. ok is false for other methods.
func EntSetter(method string) (field string, replaces, ok bool) {
	for _, prefix := range []string{"SetNillable", "SetOrClear", "Set", "Clear", "Add", "Append", "Remove"} {
		if field, ok := strings.CutPrefix(method, prefix); ok {
			return field, strings.HasPrefix(prefix, "Set"), true
		}
	}
	return "", false, false
}

var (
	comparisons = map[string]string{
		"eq": "=", "neq": "<>", "noteq": "<>", "lt": "<", "lte": "<=", "ltoreq": "<=", "gt": ">", "gte": ">=",
		"gtoreq": ">=", "like": "LIKE", "ilike": "LIKE",
	}
	sqlBoilerOperators = map[string]string{"EQ": "=", "NEQ": "<>", "LT": "<", "LTE": "<=", "GT": ">", "GTE": ">="}
)

// Comparison returns the SQL operator that a type or function of squirrel, GORM or ent is named after, or "".
func Comparison(name string) string {
	return comparisons[strings.ToLower(strings.TrimPrefix(name, "Field"))]
}

// SQLBoilerOperator returns the SQL operator of a method of a generated column, or "".
func SQLBoilerOperator(method string) string { return sqlBoilerOperators[method] }

// IsSQLBoilerExecutor reports whether the type is the handle that generated methods take.
func IsSQLBoilerExecutor(t Symbol) bool {
	return strings.Contains(t.Package, "sqlboiler") && strings.HasSuffix(t.Package, "/boil") && strings.HasSuffix(t.Name, "Executor")
}

// SQLBoilerOp returns the effect of the sqlboiler method with the given name, or "".
func SQLBoilerOp(name string) (Kind, Op) {
	switch name {
	case "Insert":
		return Write, Insert
	case "Update", "UpdateAll":
		return Write, Update
	case "Upsert":
		return Write, Upsert
	case "Delete", "DeleteAll":
		return Write, Delete
	case "One", "All":
		return Read, ""
	}
	return "", ""
}

package catalog

import (
	"cmp"
	"go/types"
	"reflect"
	"strings"
)

// This file holds what is true of a database library as a whole, which the entries of
// single functions do not express.

// StructTag returns the key of the struct tags that the library of e reads, or "".
func (e *Entry) StructTag() string { return TraitsOf(e.Library).StructTag }

// TableNameMethod is the method by which a model names its table in most ORMs.
const TableNameMethod = "TableName"

// TableInTag returns the table that the tag of a field names, as in bun and go-pg, or "".
func TableInTag(field, tag string) string {
	if !oneOf(field, "BaseModel", "tableName") {
		return ""
	}
	first, _, _ := strings.Cut(tag, ",")
	return strings.TrimPrefix(first, "table:")
}

// TableInTags is like [TableInTag] for a struct whose library is not known.
func TableInTags(t *types.Struct) (table string) {
	for i := range t.NumFields() {
		tag := reflect.StructTag(t.Tag(i))
		table = cmp.Or(table, TableInTag(t.Field(i).Name(), cmp.Or(tag.Get("bun"), tag.Get("pg"), tag.Get("sql"))))
	}
	return table
}

// MapsByConvention reports whether e belongs to no listed library, because it was inferred or
// comes from the settings. The common tags and a field named ID then describe its entity.
func (e *Entry) MapsByConvention() bool { return e.Inferred || e.Library == "" }

// StructTags returns the keys of the tags that the library of e may read, in order of preference.
func (e *Entry) StructTags() []string {
	switch {
	case e.MapsByConvention():
		return []string{"orm", "db", "sql", Stem(e.Symbol.Package), "bson", "json"}
	case e.Library == "go-pg":
		return []string{"pg", "sql"} // the latter until version 9
	}
	return nil
}

// TakesIDAsKey reports whether the library of e makes a field the primary key by its name, or that of its column.
func (e *Entry) TakesIDAsKey(field, column string) bool {
	switch {
	case e.StructTag() == "gorm": // it looks for the column id, which a field Id also has, and then for the field ID
		return strings.EqualFold(column, "id") || field == "ID"
	case e.StructTag() == "boil":
		return field == "ID"
	}
	return e.Library == "go-pg" && strings.EqualFold(field, "ID")
}

// GeneratesKey reports whether e stores each document under a new key.
func (e *Entry) GeneratesKey() bool { return e.Library == "firestore" && e.Symbol.Name == "Add" }

// GroupsConditions reports whether e takes another query as a condition, as in
// Where(db.Where(a).Or(b)).
func (e *Entry) GroupsConditions() bool { return e.Clause == "where" && e.StructTag() == "gorm" }

// TakesItemInRequest reports whether the entity of e is a request that contains the item.
func (e *Entry) TakesItemInRequest() bool {
	return strings.HasPrefix(e.Library, "dynamodb") && (e.Op == Save || e.Op == Update)
}

// UsesDocuments reports whether e belongs to a document store, which shares no transaction with SQL.
func (e *Entry) UsesDocuments() bool { return e != nil && e.Library == "mongo-driver" }

// TakesUpdateOperators reports whether the entity of e may hold operators such as $set and $inc.
func (e *Entry) TakesUpdateOperators() bool {
	if e.Inferred && e.Documents {
		return e.Op == Update || e.Op == Upsert
	}
	return e.Library == "mongo-driver" && e.Op == Update
}

// IsDocumentType reports whether the type with the qualified name is a MongoDB document
// or filter, rather than a scalar.
func IsDocumentType(qualified string) bool {
	return strings.HasPrefix(qualified, "go.mongodb.org/") && !strings.HasSuffix(qualified, ".ObjectID")
}

// DriverReturning returns the qualified name of the SQL handle whose methods return the
// named type, or "".
func DriverReturning(importPath, typeName string) string {
	switch importPath + "." + typeName {
	case "database/sql.Result", "database/sql.Rows", "database/sql.Row", "database/sql.Stmt":
		return "database/sql.DB"
	case "github.com/jmoiron/sqlx.Rows", "github.com/jmoiron/sqlx.Row", "github.com/jmoiron/sqlx.Stmt", "github.com/jmoiron/sqlx.NamedStmt":
		return "github.com/jmoiron/sqlx.DB"
	case "github.com/jackc/pgconn.CommandTag":
		return "github.com/jackc/pgx/v4/pgxpool.Pool"
	}
	module := strings.TrimSuffix(importPath, "/pgconn")
	if strings.TrimRight(module, "0123456789") == "github.com/jackc/pgx/v" &&
		oneOf(typeName, "CommandTag", "Rows", "Row", "CopyFromSource") {
		return module + "/pgxpool.Pool"
	}
	return ""
}

// IsIn reports whether a list has the function of e as "library.Name". e may be nil.
func (e *Entry) IsIn(l List) bool { return e != nil && l.Has(e.Library+"."+e.Symbol.Name) }

// RunsHook reports whether the write e calls the method of its model that has the given name.
func (e *Entry) RunsHook(method string) bool {
	switch {
	case e.Library == "bun":
		return BunHooks.Has(method)
	case e.Library != "gorm", !GormHooks.Has(method), strings.HasPrefix(e.Symbol.Name, "UpdateColumn"):
		return false
	case strings.HasSuffix(method, "Delete"):
		return e.Op == Delete
	case strings.HasSuffix(method, "Create"):
		return e.Op != Update && e.Op != Delete
	case strings.HasSuffix(method, "Update"):
		return e.Op == Update || e.Op == Save
	}
	return e.Op != Delete
}

// ReadsGorm1Tags reports whether the library knows tags such as unique_index, which GORM 2 ignores.
func (e *Entry) ReadsGorm1Tags() bool { return e.Symbol.Package == "github.com/jinzhu/gorm" }

// FoundRowsOption is the option of go-sql-driver/mysql with which a write counts the rows that it
// matches, rather than those that it changes.
const FoundRowsOption = "clientFoundRows"

// EnablesFoundRows reports whether text is a part of a data source name that turns that option on.
func EnablesFoundRows(text string) bool {
	before, _, found := strings.Cut(text, FoundRowsOption+"=true")
	return found && !strings.HasSuffix(before, " ") // as in a sentence
}

// DocumentID is the field in which MongoDB always has a unique index.
const DocumentID = "_id"

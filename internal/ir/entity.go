package ir

// Entity is what the type of a written struct says of its table.
type Entity struct {
	// Keys are the primary key and the unique ones, by the names of fields.
	Keys [][]string
	// Primary is the primary key among them.
	Primary []string
	// Columns are all fields by their columns.
	Columns []EntityColumn
	// Document: it is kept in a document store, which may have other keys.
	Document bool
	// Put: a write with another key inserts, one with the same key overwrites.
	Put bool
}

// EntityColumn is a column and the field that holds it.
type EntityColumn struct{ Column, Field string }

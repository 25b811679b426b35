package catalog

// This file names the fields, methods and operators of document stores, ORMs and Redis that the analysis
// looks for inside a request or query. Catalog entries describe only whole calls. See also dynamodb.go.

// The fields of an Elasticsearch or OpenSearch request that hold the document and its ID.
const (
	IndexRequestBody = "Body"
	IndexRequestID   = "DocumentID"
)

// IndexRequestVersions are the fields with which such a request demands a version of the document.
var IndexRequestVersions = []string{"Version", "IfSeqNo"}

// StatementTextField holds the SQL of a statement of Spanner.
const StatementTextField = "SQL"

// The calls that define a schema without a migration.
const (
	// UniqueIndexOption makes a MongoDB index unique.
	UniqueIndexOption = "SetUnique"
	// ShellCreateIndex creates an index in a script for the MongoDB shell.
	ShellCreateIndex = "createIndex"
	// MigrateFromTags makes gorm create tables from struct tags.
	MigrateFromTags = "AutoMigrate"
)

// ComparisonOperators maps the comparison operators of MongoDB to those of SQL.
var ComparisonOperators = map[string]string{
	"$eq": "=", "$ne": "<>", "$lt": "<", "$lte": "<=", "$gt": ">", "$gte": ">=", "$in": "in", "$nin": "not in",
}

// FieldLookups maps the suffixes of conditions such as Filter("stage__lt", n), which beego's ORM
// has from Django, to SQL.
var FieldLookups = map[string]string{
	"": "= ?", "exact": "= ?", "in": "IN (?)", "lt": "< ?", "lte": "<= ?", "gt": "> ?", "gte": ">= ?",
}

// PendingCommands are the commands of Redis, in lower case, that find or take the pending entries of a group.
var PendingCommands = []string{"xautoclaim", "xclaim", "xpending"}

package catalog

// This file names the parts of the requests and calls of document stores and ORMs.

// The fields of a DynamoDB request.
const (
	RequestItem      = "Item"
	RequestUpdate    = "UpdateExpression"
	RequestCondition = "ConditionExpression"
	RequestValues    = "ExpressionAttributeValues"
)

// IndexRequestBody is the field of an Elasticsearch or OpenSearch request that holds the document.
const IndexRequestBody = "Body"

// IndexRequestVersions are the fields with which such a request demands a version of the document.
var IndexRequestVersions = []string{"Version", "IfSeqNo"}

// IsDocumentPairField reports whether a field belongs to a MongoDB key-value pair, and so
// is no field of the document.
func IsDocumentPairField(name string) bool { return oneOf(name, "Key", "Value") }

// The calls that define a schema without a migration.
const (
	// UniqueIndexOption makes a MongoDB index unique.
	UniqueIndexOption = "SetUnique"
	// ShellCreateIndex creates an index in a script for the MongoDB shell.
	ShellCreateIndex = "createIndex"
	// MigrateFromTags makes gorm create tables from struct tags.
	MigrateFromTags = "AutoMigrate"
)

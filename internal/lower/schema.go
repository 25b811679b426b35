package lower

// maxSchemaFile is the size limit of a DDL string in Go code.
const maxSchemaFile = 1 << 20

// The path is outside deliverylint's, so internal packages cannot be imported.
// go.work supplies deliverylint and its requirements.
module example.org/compat

go 1.26.0

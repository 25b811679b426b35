// go.work supplies deliverylint and its requirements. The libraries that the tests read are in
// libraries/go.mod: here they would raise those requirements, and the linter would be compiled again.
module github.com/deliverylint/deliverylint/test/catalog

go 1.26.0

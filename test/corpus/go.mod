// This module has no code. It keeps the labels out of the module that users of the linter download.
module github.com/deliverylint/deliverylint/test/corpus

go 1.26.0

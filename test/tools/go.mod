module github.com/deliverylint/deliverylint/test/tools

go 1.26.0

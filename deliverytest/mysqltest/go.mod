module github.com/deliverylint/deliverylint/deliverytest/mysqltest

go 1.22

require (
	github.com/deliverylint/deliverylint/deliverytest v0.0.0-00010101000000-000000000000
	github.com/go-sql-driver/mysql v1.5.0
)

replace github.com/deliverylint/deliverylint/deliverytest => ../

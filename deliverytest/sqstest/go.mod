module github.com/deliverylint/deliverylint/deliverytest/sqstest

go 1.22

require github.com/deliverylint/deliverylint/deliverytest v0.0.0-00010101000000-000000000000

require github.com/lib/pq v1.10.9 // indirect

replace github.com/deliverylint/deliverylint/deliverytest => ../

module github.com/deliverylint/deliverylint/deliverytest/smtptest

go 1.22

require (
	github.com/deliverylint/deliverylint/deliverytest v0.0.0-00010101000000-000000000000
	github.com/emersion/go-message v0.18.2
	github.com/emersion/go-sasl v0.0.0-20241020182733-b788ff22d5a6
	github.com/emersion/go-smtp v0.26.1
)

require (
	github.com/lib/pq v1.10.9 // indirect
	golang.org/x/text v0.14.0 // indirect
)

replace github.com/deliverylint/deliverylint/deliverytest => ../

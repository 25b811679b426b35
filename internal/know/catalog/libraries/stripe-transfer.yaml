library: stripe-transfer
modules:
  - github.com/stripe/stripe-go/v82
  - github.com/stripe/stripe-go/v81
  - github.com/stripe/stripe-go/v80
  - github.com/stripe/stripe-go/v79
  - github.com/stripe/stripe-go/v78
  - github.com/stripe/stripe-go/v76
  - github.com/stripe/stripe-go/v74
  - github.com/stripe/stripe-go/v72
  - github.com/stripe/stripe-go
packages:
  - github.com/stripe/stripe-go/v82/transfer
  - github.com/stripe/stripe-go/v81/transfer
  - github.com/stripe/stripe-go/v80/transfer
  - github.com/stripe/stripe-go/v79/transfer
  - github.com/stripe/stripe-go/v78/transfer
  - github.com/stripe/stripe-go/v76/transfer
  - github.com/stripe/stripe-go/v74/transfer
  - github.com/stripe/stripe-go/v72/transfer
  - github.com/stripe/stripe-go/transfer
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}

library: stripe-customer
modules:
  - github.com/stripe/stripe-go/v82
  - github.com/stripe/stripe-go/v81
  - github.com/stripe/stripe-go/v80
  - github.com/stripe/stripe-go/v79
  - github.com/stripe/stripe-go/v78
  - github.com/stripe/stripe-go/v76
  - github.com/stripe/stripe-go/v74
  - github.com/stripe/stripe-go/v72
packages:
  - github.com/stripe/stripe-go/v82/customer
  - github.com/stripe/stripe-go/v81/customer
  - github.com/stripe/stripe-go/v80/customer
  - github.com/stripe/stripe-go/v79/customer
  - github.com/stripe/stripe-go/v78/customer
  - github.com/stripe/stripe-go/v76/customer
  - github.com/stripe/stripe-go/v74/customer
  - github.com/stripe/stripe-go/v72/customer
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}

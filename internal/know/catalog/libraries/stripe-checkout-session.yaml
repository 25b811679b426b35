library: stripe-checkout-session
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
  - github.com/stripe/stripe-go/v82/checkout/session
  - github.com/stripe/stripe-go/v81/checkout/session
  - github.com/stripe/stripe-go/v80/checkout/session
  - github.com/stripe/stripe-go/v79/checkout/session
  - github.com/stripe/stripe-go/v78/checkout/session
  - github.com/stripe/stripe-go/v76/checkout/session
  - github.com/stripe/stripe-go/v74/checkout/session
  - github.com/stripe/stripe-go/v72/checkout/session
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, payload: 0}
  Client.New: {kind: side-effect, payload: 0}
  Expire: {kind: side-effect, action: idempotent, payload: 1}
  Client.Expire: {kind: side-effect, action: idempotent, payload: 1}

library: stripe-charge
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
  - github.com/stripe/stripe-go/v82/charge
  - github.com/stripe/stripe-go/v81/charge
  - github.com/stripe/stripe-go/v80/charge
  - github.com/stripe/stripe-go/v79/charge
  - github.com/stripe/stripe-go/v78/charge
  - github.com/stripe/stripe-go/v76/charge
  - github.com/stripe/stripe-go/v74/charge
  - github.com/stripe/stripe-go/v72/charge
  - github.com/stripe/stripe-go/charge
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}
  Capture: {kind: side-effect, payload: 1}
  Client.Capture: {kind: side-effect, payload: 1}

library: stripe-refund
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
  - github.com/stripe/stripe-go/v82/refund
  - github.com/stripe/stripe-go/v81/refund
  - github.com/stripe/stripe-go/v80/refund
  - github.com/stripe/stripe-go/v79/refund
  - github.com/stripe/stripe-go/v78/refund
  - github.com/stripe/stripe-go/v76/refund
  - github.com/stripe/stripe-go/v74/refund
  - github.com/stripe/stripe-go/v72/refund
  - github.com/stripe/stripe-go/refund
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}
  Cancel: {kind: side-effect, action: idempotent, payload: 1, except: [github.com/stripe/stripe-go/refund]}
  Client.Cancel: {kind: side-effect, action: idempotent, payload: 1, except: [github.com/stripe/stripe-go/refund]}

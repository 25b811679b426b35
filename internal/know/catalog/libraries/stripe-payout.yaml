library: stripe-payout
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
  - github.com/stripe/stripe-go/v82/payout
  - github.com/stripe/stripe-go/v81/payout
  - github.com/stripe/stripe-go/v80/payout
  - github.com/stripe/stripe-go/v79/payout
  - github.com/stripe/stripe-go/v78/payout
  - github.com/stripe/stripe-go/v76/payout
  - github.com/stripe/stripe-go/v74/payout
  - github.com/stripe/stripe-go/v72/payout
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}
  Cancel: {kind: side-effect, action: idempotent, payload: 1}
  Client.Cancel: {kind: side-effect, action: idempotent, payload: 1}
  Reverse: {kind: side-effect, payload: 1}
  Client.Reverse: {kind: side-effect, payload: 1}

library: stripe-subscription
modules:
  - github.com/stripe/stripe-go/v82
  - github.com/stripe/stripe-go/v81
  - github.com/stripe/stripe-go/v80
  - github.com/stripe/stripe-go/v79
  - github.com/stripe/stripe-go/v78
  - github.com/stripe/stripe-go/v76
  - github.com/stripe/stripe-go/v74
packages:
  - github.com/stripe/stripe-go/v82/subscription
  - github.com/stripe/stripe-go/v81/subscription
  - github.com/stripe/stripe-go/v80/subscription
  - github.com/stripe/stripe-go/v79/subscription
  - github.com/stripe/stripe-go/v78/subscription
  - github.com/stripe/stripe-go/v76/subscription
  - github.com/stripe/stripe-go/v74/subscription
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}
  Update: {kind: side-effect, payload: 1}
  Client.Update: {kind: side-effect, payload: 1}
  Cancel: {kind: side-effect, action: idempotent, payload: 1}
  Client.Cancel: {kind: side-effect, action: idempotent, payload: 1}

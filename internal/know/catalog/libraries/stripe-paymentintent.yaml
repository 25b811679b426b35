library: stripe-paymentintent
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
  - github.com/stripe/stripe-go/v82/paymentintent
  - github.com/stripe/stripe-go/v81/paymentintent
  - github.com/stripe/stripe-go/v80/paymentintent
  - github.com/stripe/stripe-go/v79/paymentintent
  - github.com/stripe/stripe-go/v78/paymentintent
  - github.com/stripe/stripe-go/v76/paymentintent
  - github.com/stripe/stripe-go/v74/paymentintent
  - github.com/stripe/stripe-go/v72/paymentintent
  - github.com/stripe/stripe-go/paymentintent
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}
  Update: {kind: side-effect, payload: 1}
  Client.Update: {kind: side-effect, payload: 1}
  Confirm: {kind: side-effect, payload: 1}
  Client.Confirm: {kind: side-effect, payload: 1}
  Capture: {kind: side-effect, payload: 1}
  Client.Capture: {kind: side-effect, payload: 1}
  Cancel: {kind: side-effect, action: idempotent, payload: 1}
  Client.Cancel: {kind: side-effect, action: idempotent, payload: 1}

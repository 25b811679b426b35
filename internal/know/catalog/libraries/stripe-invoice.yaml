library: stripe-invoice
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
  - github.com/stripe/stripe-go/v82/invoice
  - github.com/stripe/stripe-go/v81/invoice
  - github.com/stripe/stripe-go/v80/invoice
  - github.com/stripe/stripe-go/v79/invoice
  - github.com/stripe/stripe-go/v78/invoice
  - github.com/stripe/stripe-go/v76/invoice
  - github.com/stripe/stripe-go/v74/invoice
  - github.com/stripe/stripe-go/v72/invoice
functions:
  # Repeats safely only with an idempotency key in the parameters.
  New: {kind: side-effect, action: payment, payload: 0}
  Client.New: {kind: side-effect, action: payment, payload: 0}
  Pay: {kind: side-effect, payload: 1}
  Client.Pay: {kind: side-effect, payload: 1}
  SendInvoice: {kind: side-effect, action: message, payload: 1}
  Client.SendInvoice: {kind: side-effect, action: message, payload: 1}
  FinalizeInvoice: {kind: side-effect, payload: 1}
  Client.FinalizeInvoice: {kind: side-effect, payload: 1}
  VoidInvoice: {kind: side-effect, action: idempotent, payload: 1}
  Client.VoidInvoice: {kind: side-effect, action: idempotent, payload: 1}

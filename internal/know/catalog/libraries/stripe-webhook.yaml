library: stripe-webhook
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
  - github.com/stripe/stripe-go/v82/webhook
  - github.com/stripe/stripe-go/v81/webhook
  - github.com/stripe/stripe-go/v80/webhook
  - github.com/stripe/stripe-go/v79/webhook
  - github.com/stripe/stripe-go/v78/webhook
  - github.com/stripe/stripe-go/v76/webhook
  - github.com/stripe/stripe-go/v74/webhook
  - github.com/stripe/stripe-go/v72/webhook
broker: stripe
functions:
  ConstructEvent: {kind: verify}
  ConstructEventWithTolerance: {kind: verify}
  ConstructEventIgnoringTolerance: {kind: verify}
  ConstructEventWithOptions: {kind: verify, except: [github.com/stripe/stripe-go/v72/webhook]}
  ValidatePayload: {kind: verify}
  ValidatePayloadWithTolerance: {kind: verify}
  ValidatePayloadIgnoringTolerance: {kind: verify}

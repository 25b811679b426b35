library: razorpay
modules: [github.com/razorpay/razorpay-go]
packages: [github.com/razorpay/razorpay-go/resources, github.com/razorpay/razorpay-go/utils]
broker: razorpay
functions:
  Order.Create: {kind: side-effect, action: payment, payload: 0, only: [github.com/razorpay/razorpay-go/resources]}
  Payment.Capture: {kind: side-effect, payload: 2, only: [github.com/razorpay/razorpay-go/resources]}
  Payment.Refund: {kind: side-effect, action: payment, payload: 2, only: [github.com/razorpay/razorpay-go/resources]}
  Payment.Transfer: {kind: side-effect, action: payment, payload: 1, only: [github.com/razorpay/razorpay-go/resources]}
  Refund.Create: {kind: side-effect, action: payment, payload: 0, only: [github.com/razorpay/razorpay-go/resources]}
  VerifyWebhookSignature: {kind: verify, only: [github.com/razorpay/razorpay-go/utils]}

library: temporal-errors
modules: [go.temporal.io/sdk]
packages: [go.temporal.io/sdk/temporal]
errors:
  NewNonRetryableApplicationError: nack

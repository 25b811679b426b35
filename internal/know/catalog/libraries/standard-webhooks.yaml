library: standard-webhooks
modules: [github.com/svix/svix-webhooks, github.com/standard-webhooks/standard-webhooks/libraries]
packages: [github.com/svix/svix-webhooks/go, github.com/standard-webhooks/standard-webhooks/libraries/go]
broker: http
functions:
  Webhook.Verify: {kind: verify}
  Webhook.VerifyIgnoringTimestamp: {kind: verify}

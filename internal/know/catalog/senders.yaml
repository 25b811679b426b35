# The services that deliver messages as HTTP requests, by broker name. See "Senders" in docs/contributing/catalog.md.
# A fact that is left out is not known.
adyen:
  name: Adyen
  source: https://docs.adyen.com/development-resources/webhooks/handle-webhook-events
  calls:
    - github.com/adyen/adyen-go-api-library/src/hmacvalidator.ValidateHmac
    - github.com/adyen/adyen-go-api-library/src/webhook.HandleRequest
  retries: automatic
  id: {fields: [pspReference, eventCode]} # eventDate may differ in a duplicate
github:
  name: GitHub
  source: https://docs.github.com/en/webhooks/using-webhooks/handling-failed-webhook-deliveries
  headers: [X-GitHub-Event, X-GitHub-Delivery] # other services send X-Hub-Signature too
  calls: [github.com/go-playground/webhooks/github.Webhook.Parse]
  retries: on-request
  id: {header: X-GitHub-Delivery}
gitlab:
  name: GitLab
  source: https://gitlab.com/gitlab-org/gitlab/-/merge_requests/160952
  headers: [X-Gitlab-Event, X-Gitlab-Token]
  calls:
    - github.com/go-playground/webhooks/gitlab.Webhook.Parse
    - github.com/xanzy/go-gitlab.HookEventType
    - github.com/xanzy/go-gitlab.WebhookEventType
    - gitlab.com/gitlab-org/api/client-go.HookEventToken
    - gitlab.com/gitlab-org/api/client-go.HookEventType
    - gitlab.com/gitlab-org/api/client-go.WebhookEventType
    - gitlab.com/gitlab-org/api/client-go.ParseHook
    - gitlab.com/gitlab-org/api/client-go.ParseWebhook
  retries: on-request # its WebHookService only logs the status
  id: {header: Idempotency-Key}
  per-attempt: [X-Gitlab-Webhook-UUID] # each run of WebHookService generates it
gitea:
  name: Gitea
  source: https://github.com/go-gitea/gitea/issues/4589
  headers: [X-Gitea-Event]
  calls: [github.com/go-playground/webhooks/gitea.Webhook.Parse]
  retries: on-request
paddle:
  name: Paddle
  source: https://developer.paddle.com/webhooks/respond-to-webhooks
  headers: [Paddle-Signature]
  calls:
    - github.com/PaddleHQ/paddle-go-sdk.WebhookVerifier.Verify
    - github.com/PaddleHQ/paddle-go-sdk.WebhookVerifier.Middleware
  retries: automatic
  id: {fields: [event_id]}
  time: {fields: [occurred_at]}
  per-attempt: [Paddle-Signature] # it holds a time, which the SDK compares with the clock
paypal:
  name: PayPal
  source: https://developer.paypal.com/api/rest/webhooks/
  headers: [PayPal-Transmission-]
  calls: [github.com/plutov/paypal.Client.VerifyWebhookSignature]
  retries: automatic
  id: {fields: [id]}
  time: {fields: [create_time]}
razorpay:
  name: Razorpay
  source: https://razorpay.com/docs/webhooks/best-practices/
  headers: [X-Razorpay-Signature, X-Razorpay-Event-Id]
  retries: automatic
  id: {header: X-Razorpay-Event-Id}
shopify:
  name: Shopify
  source: https://shopify.dev/docs/apps/build/webhooks/ignore-duplicates
  headers: [X-Shopify-Hmac-, X-Shopify-Topic, X-Shopify-Event-Id, X-Shopify-Webhook-Id]
  calls:
    - github.com/bold-commerce/go-shopify.App.VerifyWebhookRequest
    - github.com/bold-commerce/go-shopify.App.VerifyWebhookRequestVerbose
  retries: automatic
  id: {header: X-Shopify-Webhook-Id} # the deliveries of one action to several subscriptions share X-Shopify-Event-Id
  time: {header: X-Shopify-Triggered-At}
standardwebhooks: # the specification leaves retries to each sender
  name: Standard Webhooks
  source: https://github.com/standard-webhooks/standard-webhooks
  headers: [webhook-id]
  calls:
    - github.com/standard-webhooks/standard-webhooks/libraries/go.Webhook.Verify
    - github.com/standard-webhooks/standard-webhooks/libraries/go.Webhook.VerifyIgnoringTimestamp
  id: {header: webhook-id}
  per-attempt: [webhook-timestamp, webhook-signature]
stripe: # thin events too
  name: Stripe
  source: https://docs.stripe.com/webhooks
  headers: [Stripe-Signature]
  retries: automatic
  id: {fields: [id]}
  time: {fields: [created]}
  coarse-time: true # see "Event ordering"
  per-attempt: [Stripe-Signature]
svix:
  name: Svix
  source: https://github.com/svix/svix-webhooks
  headers: [svix-id, svix-signature]
  calls:
    - github.com/svix/svix-webhooks/go.Webhook.Verify
    - github.com/svix/svix-webhooks/go.Webhook.VerifyIgnoringTimestamp
  retries: automatic
  id: {header: svix-id}
  per-attempt: [svix-timestamp, svix-signature]

# These gateways may read the body of an answer rather than its status.
alipay: {name: Alipay}
wechatpay: {name: WeChat Pay}

# The retries of these depend on a queue or subscription that is configured elsewhere.
cloudevents: {name: CloudEvents}
cloudtasks: {name: Cloud Tasks, headers: [X-CloudTasks-, X-AppEngine-Task]}
eventgrid: {name: Event Grid, headers: [aeg-event-type]}
google: {name: Google push notifications, headers: [X-Goog-Resource-State]}
pubsub: {name: Pub/Sub}
qstash: {name: QStash, headers: [Upstash-]}
sns: {name: SNS, headers: [x-amz-sns-]}
sqs: {name: SQS on Elastic Beanstalk, headers: [X-Aws-Sqsd-]}

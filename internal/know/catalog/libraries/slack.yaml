library: slack
modules: [github.com/slack-go/slack]
packages: [github.com/slack-go/slack]
functions:
  Client.PostMessage: {kind: side-effect, action: message}
  Client.PostMessageContext: {kind: side-effect, action: message}
  Client.PostEphemeral: {kind: side-effect, action: message}
  Client.PostEphemeralContext: {kind: side-effect, action: message}
  Client.SendMessage: {kind: side-effect, action: message}
  Client.SendMessageContext: {kind: side-effect, action: message}
  PostWebhook: {kind: side-effect, action: message, payload: 1}
  PostWebhookContext: {kind: side-effect, action: message, payload: 2}
  PostWebhookCustomHTTP: {kind: side-effect, action: message, payload: 2}
  PostWebhookCustomHTTPContext: {kind: side-effect, action: message, payload: 3}

library: go-playground-webhooks
modules: [github.com/go-playground/webhooks/v6]
packages:
  - github.com/go-playground/webhooks/v6/azuredevops
  - github.com/go-playground/webhooks/v6/bitbucket
  - github.com/go-playground/webhooks/v6/bitbucket-server
  - github.com/go-playground/webhooks/v6/docker
  - github.com/go-playground/webhooks/v6/gitea
  - github.com/go-playground/webhooks/v6/github
  - github.com/go-playground/webhooks/v6/gitlab
  - github.com/go-playground/webhooks/v6/gogs
broker: http
functions:
  Webhook.Parse: {kind: verify}

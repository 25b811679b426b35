library: posthog
modules: [github.com/posthog/posthog-go]
packages: [github.com/posthog/posthog-go]
functions:
  Client.Enqueue: {kind: notify, payload: 0}

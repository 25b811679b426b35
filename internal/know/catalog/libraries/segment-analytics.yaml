library: segment-analytics
modules: [gopkg.in/segmentio/analytics-go.v3]
packages: [gopkg.in/segmentio/analytics-go.v3]
functions:
  Client.Enqueue: {kind: notify, payload: 0}

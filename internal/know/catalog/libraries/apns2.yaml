library: apns2
modules: [github.com/sideshow/apns2]
packages: [github.com/sideshow/apns2]
functions:
  Client.Push: {kind: side-effect, action: message, payload: 0}
  Client.PushWithContext: {kind: side-effect, action: message, payload: 1}

library: go-mail
modules: [github.com/wneessen/go-mail]
packages: [github.com/wneessen/go-mail]
functions:
  Client.DialAndSend: {kind: side-effect, action: message, payload: 0}
  Client.DialAndSendWithContext: {kind: side-effect, action: message, payload: 1}
  Client.Send: {kind: side-effect, action: message, payload: 0}
  QuickSend: {kind: side-effect, action: message, payload: 5}

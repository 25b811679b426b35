library: email
modules: [github.com/jordan-wright/email]
packages: [github.com/jordan-wright/email]
functions:
  Email.Send: {kind: side-effect, action: message}
  Email.SendWithTLS: {kind: side-effect, action: message}
  Email.SendWithStartTLS: {kind: side-effect, action: message}
  Pool.Send: {kind: side-effect, action: message, payload: 0}

library: sendgrid
modules: [github.com/sendgrid/sendgrid-go]
packages: [github.com/sendgrid/sendgrid-go]
functions:
  Client.Send: {kind: side-effect, action: message, payload: 0}
  Client.SendWithContext: {kind: side-effect, action: message, payload: 1}
  API: {kind: side-effect, payload: 0}
  MakeRequest: {kind: side-effect, payload: 0}
  MakeRequestWithContext: {kind: side-effect, payload: 1}
  MakeRequestRetry: {kind: side-effect, payload: 0}
  MakeRequestAsync: {kind: side-effect, payload: 0}

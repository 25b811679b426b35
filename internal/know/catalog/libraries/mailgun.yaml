library: mailgun
modules: [github.com/mailgun/mailgun-go/v4]
packages: [github.com/mailgun/mailgun-go/v4]
functions:
  Mailgun.Send: {kind: side-effect, action: message, payload: 1}
  MailgunImpl.Send: {kind: side-effect, action: message, payload: 1}

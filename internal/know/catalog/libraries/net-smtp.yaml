library: net/smtp
modules: []
packages: [net/smtp]
functions:
  SendMail: {kind: side-effect, action: message, payload: 4}
  # The message goes out when what Data returns is closed.
  Client.Data: {kind: side-effect, action: message}

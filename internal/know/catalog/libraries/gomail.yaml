library: gomail
modules: [gopkg.in/gomail.v2]
packages: [gopkg.in/gomail.v2]
functions:
  Dialer.DialAndSend: {kind: side-effect, action: message, payload: 0}
  Send: {kind: side-effect, action: message, payload: 1}
  Sender.Send: {kind: side-effect, action: message, payload: 2}

library: firebase-messaging
modules: [firebase.google.com/go/v4, firebase.google.com/go]
packages: [firebase.google.com/go/v4/messaging, firebase.google.com/go/messaging]
functions:
  # The methods are promoted to Client from the unexported fcmClient.
  fcmClient.Send: {kind: side-effect, action: message, payload: 1}
  fcmClient.SendAll: {kind: side-effect, action: message, payload: 1}
  fcmClient.SendMulticast: {kind: side-effect, action: message, payload: 1}
  fcmClient.SendEach: {kind: side-effect, action: message, payload: 1, only: [firebase.google.com/go/v4/messaging]}
  fcmClient.SendEachForMulticast: {kind: side-effect, action: message, payload: 1, only: [firebase.google.com/go/v4/messaging]}
  Client.Send: {kind: side-effect, action: message, payload: 1}
  Client.SendAll: {kind: side-effect, action: message, payload: 1}
  Client.SendMulticast: {kind: side-effect, action: message, payload: 1}
  Client.SendEach: {kind: side-effect, action: message, payload: 1, only: [firebase.google.com/go/v4/messaging]}
  Client.SendEachForMulticast: {kind: side-effect, action: message, payload: 1, only: [firebase.google.com/go/v4/messaging]}

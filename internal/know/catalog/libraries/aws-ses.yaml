library: aws-ses
modules: [github.com/aws/aws-sdk-go-v2/service/ses]
packages:
  - github.com/aws/aws-sdk-go-v2/service/ses
functions:
  Client.SendEmail: {kind: side-effect, action: message, payload: 1}
  Client.SendRawEmail: {kind: side-effect, action: message, payload: 1}
  Client.SendTemplatedEmail: {kind: side-effect, action: message, payload: 1}
  Client.SendBulkTemplatedEmail: {kind: side-effect, action: message, payload: 1}
  Client.SendCustomVerificationEmail: {kind: side-effect, action: message, payload: 1}
  Client.SendBounce: {kind: side-effect, action: message, payload: 1}

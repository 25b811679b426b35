library: aws-sesv2
modules: [github.com/aws/aws-sdk-go-v2/service/sesv2]
packages:
  - github.com/aws/aws-sdk-go-v2/service/sesv2
functions:
  Client.SendEmail: {kind: side-effect, action: message, payload: 1}
  Client.SendBulkEmail: {kind: side-effect, action: message, payload: 1}
  Client.SendCustomVerificationEmail: {kind: side-effect, action: message, payload: 1}

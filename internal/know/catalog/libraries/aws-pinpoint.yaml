library: aws-pinpoint
modules: [github.com/aws/aws-sdk-go-v2/service/pinpoint]
packages:
  - github.com/aws/aws-sdk-go-v2/service/pinpoint
functions:
  Client.SendMessages: {kind: side-effect, action: message, payload: 1}
  Client.SendUsersMessages: {kind: side-effect, action: message, payload: 1}
  Client.SendOTPMessage: {kind: side-effect, action: message, payload: 1}

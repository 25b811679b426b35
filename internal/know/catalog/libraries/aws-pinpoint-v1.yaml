library: aws-pinpoint-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/pinpoint
  - github.com/aws/aws-sdk-go/service/pinpoint/pinpointiface
functions:
  Pinpoint.SendMessages: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/pinpoint]}
  Pinpoint.SendMessagesWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/pinpoint]}
  PinpointAPI.SendMessages: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/pinpoint/pinpointiface]}
  PinpointAPI.SendMessagesWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/pinpoint/pinpointiface]}
  Pinpoint.SendUsersMessages: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/pinpoint]}
  Pinpoint.SendUsersMessagesWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/pinpoint]}
  PinpointAPI.SendUsersMessages: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/pinpoint/pinpointiface]}
  PinpointAPI.SendUsersMessagesWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/pinpoint/pinpointiface]}
  Pinpoint.SendOTPMessage: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/pinpoint]}
  Pinpoint.SendOTPMessageWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/pinpoint]}
  PinpointAPI.SendOTPMessage: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/pinpoint/pinpointiface]}
  PinpointAPI.SendOTPMessageWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/pinpoint/pinpointiface]}

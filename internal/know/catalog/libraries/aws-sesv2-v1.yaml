library: aws-sesv2-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/sesv2
  - github.com/aws/aws-sdk-go/service/sesv2/sesv2iface
functions:
  SESV2.SendEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/sesv2]}
  SESV2.SendEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/sesv2]}
  SESV2API.SendEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/sesv2/sesv2iface]}
  SESV2API.SendEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/sesv2/sesv2iface]}
  SESV2.SendBulkEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/sesv2]}
  SESV2.SendBulkEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/sesv2]}
  SESV2API.SendBulkEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/sesv2/sesv2iface]}
  SESV2API.SendBulkEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/sesv2/sesv2iface]}
  SESV2.SendCustomVerificationEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/sesv2]}
  SESV2.SendCustomVerificationEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/sesv2]}
  SESV2API.SendCustomVerificationEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/sesv2/sesv2iface]}
  SESV2API.SendCustomVerificationEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/sesv2/sesv2iface]}

library: aws-ses-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/ses
  - github.com/aws/aws-sdk-go/service/ses/sesiface
functions:
  SES.SendEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses]}
  SES.SendEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses]}
  SESAPI.SendEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SESAPI.SendEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SES.SendRawEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses]}
  SES.SendRawEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses]}
  SESAPI.SendRawEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SESAPI.SendRawEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SES.SendTemplatedEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses]}
  SES.SendTemplatedEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses]}
  SESAPI.SendTemplatedEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SESAPI.SendTemplatedEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SES.SendBulkTemplatedEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses]}
  SES.SendBulkTemplatedEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses]}
  SESAPI.SendBulkTemplatedEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SESAPI.SendBulkTemplatedEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SES.SendCustomVerificationEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses]}
  SES.SendCustomVerificationEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses]}
  SESAPI.SendCustomVerificationEmail: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SESAPI.SendCustomVerificationEmailWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SES.SendBounce: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses]}
  SES.SendBounceWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses]}
  SESAPI.SendBounce: {kind: side-effect, action: message, payload: 0, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}
  SESAPI.SendBounceWithContext: {kind: side-effect, action: message, payload: 1, only: [github.com/aws/aws-sdk-go/service/ses/sesiface]}

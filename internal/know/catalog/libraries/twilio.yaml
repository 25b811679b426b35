library: twilio
modules: [github.com/twilio/twilio-go]
packages: [github.com/twilio/twilio-go/rest/api/v2010, github.com/twilio/twilio-go/rest/verify/v2]
functions:
  ApiService.CreateMessage: {kind: side-effect, action: message, payload: 0, only: [github.com/twilio/twilio-go/rest/api/v2010]}
  ApiService.CreateCall: {kind: side-effect, action: message, payload: 0, only: [github.com/twilio/twilio-go/rest/api/v2010]}
  ApiService.CreateVerification: {kind: side-effect, action: message, payload: 1, only: [github.com/twilio/twilio-go/rest/verify/v2]}

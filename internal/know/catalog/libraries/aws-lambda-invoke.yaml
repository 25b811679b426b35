library: aws-lambda-invoke
modules: [github.com/aws/aws-sdk-go-v2/service/lambda]
packages:
  - github.com/aws/aws-sdk-go-v2/service/lambda
broker: lambda
functions:
  Client.Invoke: {kind: side-effect, payload: 1}
  Client.InvokeAsync: {kind: side-effect, payload: 1}
  Client.InvokeWithResponseStream: {kind: side-effect, payload: 1}

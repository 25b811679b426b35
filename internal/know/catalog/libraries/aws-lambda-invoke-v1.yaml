library: aws-lambda-invoke-v1
modules: [github.com/aws/aws-sdk-go]
packages:
  - github.com/aws/aws-sdk-go/service/lambda
  - github.com/aws/aws-sdk-go/service/lambda/lambdaiface
broker: lambda
functions:
  Lambda.Invoke: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/lambda]}
  Lambda.InvokeWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/lambda]}
  LambdaAPI.Invoke: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/lambda/lambdaiface]}
  LambdaAPI.InvokeWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/lambda/lambdaiface]}
  Lambda.InvokeAsync: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/lambda]}
  Lambda.InvokeAsyncWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/lambda]}
  LambdaAPI.InvokeAsync: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/lambda/lambdaiface]}
  LambdaAPI.InvokeAsyncWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/lambda/lambdaiface]}
  Lambda.InvokeWithResponseStream: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/lambda]}
  Lambda.InvokeWithResponseStreamWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/lambda]}
  LambdaAPI.InvokeWithResponseStream: {kind: side-effect, payload: 0, only: [github.com/aws/aws-sdk-go/service/lambda/lambdaiface]}
  LambdaAPI.InvokeWithResponseStreamWithContext: {kind: side-effect, payload: 1, only: [github.com/aws/aws-sdk-go/service/lambda/lambdaiface]}

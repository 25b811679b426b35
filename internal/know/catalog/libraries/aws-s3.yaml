library: aws-s3
modules: [github.com/aws/aws-sdk-go-v2/service/s3, github.com/aws/aws-sdk-go-v2/feature/s3/manager, github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager]
packages:
  - github.com/aws/aws-sdk-go-v2/service/s3
  - github.com/aws/aws-sdk-go-v2/feature/s3/manager
  - github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager
functions:
  # What is deleted in vain can be deleted later.
  Client.PutObject: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go-v2/service/s3]}
  Client.CopyObject: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go-v2/service/s3]}
  Client.CompleteMultipartUpload: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go-v2/service/s3]}
  Uploader.Upload: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go-v2/feature/s3/manager]}
  Client.UploadObject: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager]}

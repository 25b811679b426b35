library: aws-s3-v1
modules: [github.com/aws/aws-sdk-go]
packages: [github.com/aws/aws-sdk-go/service/s3, github.com/aws/aws-sdk-go/service/s3/s3iface, github.com/aws/aws-sdk-go/service/s3/s3manager, github.com/aws/aws-sdk-go/service/s3/s3manager/s3manageriface]
functions:
  S3.PutObject: {kind: side-effect, action: idempotent, payload: 0, only: [github.com/aws/aws-sdk-go/service/s3]}
  S3.PutObjectWithContext: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go/service/s3]}
  S3.CopyObject: {kind: side-effect, action: idempotent, payload: 0, only: [github.com/aws/aws-sdk-go/service/s3]}
  S3.CopyObjectWithContext: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go/service/s3]}
  S3API.PutObject: {kind: side-effect, action: idempotent, payload: 0, only: [github.com/aws/aws-sdk-go/service/s3/s3iface]}
  S3API.PutObjectWithContext: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go/service/s3/s3iface]}
  Uploader.Upload: {kind: side-effect, action: idempotent, payload: 0, only: [github.com/aws/aws-sdk-go/service/s3/s3manager]}
  Uploader.UploadWithContext: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go/service/s3/s3manager]}
  UploaderAPI.Upload: {kind: side-effect, action: idempotent, payload: 0, only: [github.com/aws/aws-sdk-go/service/s3/s3manager/s3manageriface]}
  UploaderAPI.UploadWithContext: {kind: side-effect, action: idempotent, payload: 1, only: [github.com/aws/aws-sdk-go/service/s3/s3manager/s3manageriface]}

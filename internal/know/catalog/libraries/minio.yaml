library: minio
modules: [github.com/minio/minio-go/v7]
packages: [github.com/minio/minio-go/v7]
functions:
  Client.PutObject: {kind: side-effect, action: idempotent, payload: 3}
  Client.FPutObject: {kind: side-effect, action: idempotent}
  Client.CopyObject: {kind: side-effect, action: idempotent}

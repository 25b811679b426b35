library: gcp-storage
modules: [cloud.google.com/go/storage]
packages: [cloud.google.com/go/storage]
functions:
  # An object is there when its writer is closed, and not before.
  Writer.Close: {kind: side-effect, action: idempotent}

library: resty
modules: [github.com/go-resty/resty/v2]
packages: [github.com/go-resty/resty/v2]
functions:
  Request.Post: {kind: side-effect, action: request}
  Request.Put: {kind: side-effect, action: idempotent}
  Request.Patch: {kind: side-effect}
  Request.Delete: {kind: side-effect, action: idempotent}
  Request.Send: {kind: side-effect, action: request}
  Request.Execute: {kind: side-effect, action: request}
  Request.Get: {kind: ignore}
  Request.Head: {kind: ignore}
  Request.Options: {kind: ignore}

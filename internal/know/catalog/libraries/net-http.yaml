library: net/http
modules: []
packages: [net/http]
functions:
  # What Do does is told by the request that it is given.
  Client.Do: {kind: side-effect, action: request, payload: 0}
  Client.Post: {kind: side-effect, action: request, payload: 2}
  Client.PostForm: {kind: side-effect, action: request, payload: 1}
  Post: {kind: side-effect, action: request, payload: 2}
  PostForm: {kind: side-effect, action: request, payload: 1}
  # These only read.
  Client.Get: {kind: ignore}
  Client.Head: {kind: ignore}
  Get: {kind: ignore}
  Head: {kind: ignore}

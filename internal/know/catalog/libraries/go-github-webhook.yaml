library: go-github
modules:
  - github.com/google/go-github/v86
  - github.com/google/go-github/v84
  - github.com/google/go-github/v79
  - github.com/google/go-github/v75
  - github.com/google/go-github/v66
  - github.com/google/go-github/v63
  - github.com/google/go-github/v57
packages:
  - github.com/google/go-github/v86/github
  - github.com/google/go-github/v84/github
  - github.com/google/go-github/v79/github
  - github.com/google/go-github/v75/github
  - github.com/google/go-github/v66/github
  - github.com/google/go-github/v63/github
  - github.com/google/go-github/v57/github
broker: github
functions:
  ValidatePayload: {kind: verify}
  ValidatePayloadFromBody: {kind: verify}
  ValidateSignature: {kind: verify}
  ParseWebHook: {kind: verify}

inputs:
  working-directory:
    default: .
  packages:
    default: ./...
  compare:
    default: ""
  new-from:
    default: ""
  baseline:
    default: ""
  args:
    default: ""
  sarif:
    default: ""
  fail:
    default: "true"
  cache:
    default: "true"
  summary:
    default: "true"

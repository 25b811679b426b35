- id: deliverylint
  name: deliverylint
  description: Finds where a message can be lost, applied twice, or overwrite newer state, in the packages that a commit changes and those that import them.
  entry: deliverylint -changed
  language: golang
  files: '(\.go|go\.mod|go\.sum|go\.work|\.deliverylint\.yml)$'
  exclude: '(^|/)(vendor|testdata)/'
  require_serial: true

- id: deliverylint-fix
  name: deliverylint -fix
  description: The same, and applies the safe fixes.
  entry: deliverylint -changed -fix
  language: golang
  files: '(\.go|go\.mod|go\.sum|go\.work|\.deliverylint\.yml)$'
  exclude: '(^|/)(vendor|testdata)/'
  require_serial: true

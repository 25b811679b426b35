- id: deliverylint
  entry: deliverylint -changed
  language: golang
  exclude: '(^|/)(vendor|testdata)/'
  require_serial: true
- id: deliverylint-fix
  entry: deliverylint -changed -fix
  language: golang
  exclude: '(^|/)(vendor|testdata)/'
  require_serial: true
- id: deliverylint-new
  entry: deliverylint -compare HEAD
  language: golang
  always_run: true
  pass_filenames: false
  stages: [commit, manual]

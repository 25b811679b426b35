- id: deliverylint
  entry: deliverylint -changed
  language: golang
- id: deliverylint-fix
  entry: deliverylint -changed -fix
  language: golang

rules:
  publishunkeyed: on
  assignstate/unvalidated: on
  missinginbox: on

library: expvar
modules: []
packages: [expvar]
functions:
  # Names a variable for the debug page.
  Publish: {kind: ignore}

# The path of a vendored package starts with a host name. A package or service may be named vendor too.
- id: deliverylint
  name: deliverylint
  description: Finds where a message can be lost, applied twice, or overwrite newer state, in the packages that a commit changes, their imports and their importers.
  entry: deliverylint -changed
  language: golang
  files: '(\.go|\.(?i:sql|pgsql|psql)|go\.mod|go\.sum|go\.work|\.deliverylint(-answers)?\.ya?ml)$'
  exclude: '(^|/)(testdata|vendor/[^/]+\.[^/]+)/'
  require_serial: true

- id: deliverylint-fix
  name: deliverylint -fix
  description: The same, and applies the safe fixes.
  entry: deliverylint -changed -fix
  language: golang
  files: '(\.go|\.(?i:sql|pgsql|psql)|go\.mod|go\.sum|go\.work|\.deliverylint(-answers)?\.ya?ml)$'
  exclude: '(^|/)(testdata|vendor/[^/]+\.[^/]+)/'
  require_serial: true

# pre-commit does not count a deleted file as a change, so this hook always starts. It
# analyzes only the modules whose code, migrations, settings or answers have changed.
# Once a commit is made, nothing differs from HEAD, so a later stage would always pass.
- id: deliverylint-new
  name: deliverylint (new findings)
  description: Reports what the commit breaks and checks its repairs, by comparing its results with those of HEAD.
  entry: deliverylint -compare HEAD
  language: golang
  # Before version 3.2, the name pre-commit makes every hook of this file invalid, whatever
  # its minimum_pre_commit_version. Without stages, a user's default_stages could turn the hook off.
  stages: [commit, manual]
  verbose: true # a repair that is not proven passes, but must be seen
  always_run: true
  pass_filenames: false

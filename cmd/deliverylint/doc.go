// Deliverylint finds Go code where a crash, retry or delay can lose a message,
// apply it twice, or let it overwrite newer state.
//
// Usage:
//
//	deliverylint [lint] [flags] [packages|files]
//	deliverylint review [-f text|json|markdown] [packages]
//	deliverylint map [-f text|json|markdown|html] [packages]
//	deliverylint effects PKG|FILE:LINE
//	deliverylint handlers [packages]
//	deliverylint baseline [-o file] [-prune] [packages]
//	deliverylint declare [-w | -check] [packages]
//	deliverylint config init|check|print|schema
//	deliverylint scaffold outbox|inbox [flags]
//	deliverylint cache info|clean
//	deliverylint explain [RULE]
//	deliverylint help [COMMAND|RULE]
//	deliverylint version
//	go vet -vettool=$(which deliverylint) ./...
//
// Package patterns are those of the go command; the default is "./...". The whole
// module is read in order to resolve calls, but findings are reported only in the
// named packages or files. Outside a module, each module below the working
// directory is read. See docs/inputs.md for details.
//
// # Flags
//
// Packages:
//
//	-C dir            change to dir first; printed paths are relative to it
//	-changed          treat the arguments as changed files, and report on their
//	                  packages and all packages that import them
//	-tags list        comma-separated build tags
//	-test             also read test files, without linting them
//	-all              also analyze functions that reach no supported library
//
// Rules:
//
//	-enable list      run only these rules or rule/category pairs (rule/* for all)
//	-disable list     skip these rules or rule/category pairs
//	-tier tier        lowest tier to report: error or warning (default warning)
//	-config file      settings file (default: the nearest .deliverylint.yml)
//
// New findings only:
//
//	-new-from rev     report only findings that touch lines changed since a git
//	                  revision; merge-base compares with the target branch
//	-baseline file    hide the findings listed in file
//
// Verdicts:
//
//	-unknown          list undecided sites by cause, and how to resolve them
//	-sites            list every site with its verdict and reasons
//	-strict           exit with code 1 if a site is unknown
//
// Fixes:
//
//	-fix              apply the safe fixes and report the remaining findings
//	-unsafe-fixes     with -fix: also apply unsafe fixes and print their assumptions
//	-diff             with -fix: print a patch instead of changing files
//	-plan             print a repair plan for each finding that has no fix
//
// Running:
//
//	-cache on|off     reuse the results of earlier runs (default on)
//	-timeout d        after a time such as 5m, print what was decided and exit with 2
//
// Output:
//
//	-f format         report format (default text):
//	                  checkstyle, github, gitlab, json, junit, rdjson, sarif, text
//	-o format=file    write a report to file, or - for standard output; repeatable
//	-c n              lines of source context; -1 prints one line per finding
//	-stats            print counts, timings and the limits reached
//	-version          print the version
//	-h                print help
//
// # Exit codes
//
//	0  no findings
//	1  findings, or unknown sites with -strict
//	2  invalid input or incomplete analysis
//
// Findings hidden by -baseline, -new-from or -tier do not count. If some code cannot
// be analyzed, the rest is still reported. An invalid flag, settings file, baseline
// or output file produces an error on standard error and no report.
//
// The other commands exit with 0 on success and 2 on failure, except that
// declare -check exits with 1 if annotations are out of date.
//
// # Text output
//
// A finding starts with a line that editors can jump to, followed by its steps in
// execution order. The mark > shows where a crash or failure does harm.
//
//	pay.go:19:9: bus.Publish runs after tx.Commit (line 16): a crash in between loses the event (publishoutsidetx/after-commit)
//	    16 |     if err := tx.Commit(); err != nil {
//	       |               ^ tx.Commit commits
//	       ...
//	>   19 |     return s.bus.Publish(ctx, event)
//	       |            ^ bus.Publish publishes: a crash before it loses the event
//
// The report goes to standard output and the summary to standard error. Output to a
// terminal is colored unless NO_COLOR is set or TERM is dumb.
//
// # JSON output
//
// The flag -f json writes one document:
//
//	{"version": 1,
//	 "findings": [{
//	   "rule": "publishoutsidetx/after-commit", "tier": "error", "evidence": "proven",
//	   "file": "pay.go", "line": 19, "column": 9, "endLine": 19, "endColumn": 34,
//	   "function": "(*Service).Pay", "message": "...",
//	   "flow": [{"file": "pay.go", "line": 16, "message": "tx.Commit commits"}],
//	   "fixes": [{"message": "...", "edits": [{"file": "pay.go", "start": 1, "end": 2, "newText": "..."}]}],
//	   "fingerprint": "..."}],
//	 "errors": [{"file": "broken.go", "line": 3, "message": "undefined: x"}],
//	 "verdicts": {"safe": 4, "unsafe": 1, "unknown": 0},
//	 "publishes": 2, "handlers": 1, "warnings": []}
//
// Paths are relative to the working directory and use forward slashes. Lines and
// columns start at 1 and offsets at 0; columns and offsets count bytes. Lists are
// never null. Fields may be added without a change of version. See docs/fixes.md for
// unsafeFixes and noFix, docs/plans.md for plan, docs/verdicts.md for sites and
// unknown, and docs/intent.md for publisher and topic.
//
// By default a finding is a warning unless its evidence is "proven". The other values are:
//
//	by name          a name is the only sign of a publisher, store or handler
//	possible callee  a call has several targets, and not all of them have the effect
//	incomplete       code that could make the site correct was skipped at a limit
//
// # Other formats
//
// Each -o flag adds a report, and -f X is short for -o X=-:
//
//	deliverylint -o sarif=out.sarif -o text=- ./...
//
// Files are written atomically; pipes and devices are also accepted. Formats and
// destinations are checked before the analysis starts.
//
//	github      workflow commands: a log grouped by file, and up to ten
//	            annotations of each level
//	gitlab      Code Quality; errors are major and warnings minor
//	rdjson      for reviewdog, with safe fixes as suggestions
//	sarif       2.1.0, with help, code flows, safe fixes and fingerprints;
//	            columns count UTF-16 code units
//	checkstyle  Checkstyle XML
//	junit       one failed test for each finding
//
// Paths are relative to the repository root in github, gitlab and sarif, and to the
// working directory in the others. Code that was not analyzed appears as a
// notification in SARIF, and as deliverylint/not-analysed in the others.
//
// # New findings only
//
// The flag -new-from compares the working tree with a git revision:
//
//	REV         the revision itself
//	REV...      the merge base of REV and HEAD
//	merge-base  the merge base of the target branch and HEAD
//
// The target branch comes from GITHUB_BASE_REF, CI_MERGE_REQUEST_TARGET_BRANCH_NAME
// or CHANGE_TARGET. Otherwise it is origin's default branch, main or master.
//
// A finding is new if one of its steps is on an added or changed line, or if lines
// between or next to its steps were changed or removed. Deleting an outbox write thus
// exposes the old publish below it. The old revision is not analyzed, since that
// would need a second checkout and twice the time.
//
// The baseline command writes .deliverylint-baseline.yml, whose findings -baseline hides:
//
//	version: 1
//	findings:
//	- rule: publishoutsidetx/after-commit
//	  package: example.com/shop/orders
//	  function: (*Service).Place
//	  fingerprint: 233f7b6d577c395747a583ce37670694
//	  state: accepted
//	  reason: readers poll, the event is a hint
//
// A new entry has the state todo; the state accepted requires a reason. Rewriting
// the file keeps states and reasons, but not comments. Stale entries are reported as
// deliverylint/baseline and removed by baseline -prune, but only for the packages and
// rules of a run without errors.
//
// # Fixes
//
// The flag -fix applies the fixes whose preconditions are proved or declared, and
// skips findings that other flags hide. The report and exit code describe the fixed
// code. With -diff, a patch replaces the report, and the exit code describes the
// unchanged code. See docs/fixes.md.
//
// # Review
//
// The review command asks what the code cannot show, in a dialog or as a list, and
// stores the answers in the repository. A site answered "bug" becomes a finding, and
// one answered "fine" is safe until its effects change. See docs/review.md and
// deliverylint review -h.
//
// # The delivery map
//
// The map command shows each flow from a producer through a topic to a handler, in
// all modules below the patterns, and whether its messages can be lost, applied twice
// or applied out of order. Its exit code does not depend on the answers. See
// docs/map.md for the reasons and the JSON format.
//
// # Inspecting the analysis
//
// The command effects PKG lists what each call does to a database or broker:
//
//	orders.go:47  (*Service).Place
//	    54  work.Do      calls (*uow.Work).Do: uses transactions, calls its func parameter
//	    60  pub.Publish  calls events.Publisher.Publish, which may be
//	                       (*events.Kafka).Publish: publishes
//
// The command effects FILE:LINE shows how the calls on a line were resolved, the
// paths that reach it, and the verdicts that involve it:
//
//	publishoutsidetx
//	  publish kafka sync, via (*Kafka).Publish
//	    after a stored outbox row (outbox.Add, line 57)
//	  safe at orders.go:60 [outbox-wake-up]: the event is already in an outbox, so the publish only wakes the relay
//
// A line "case: guard.claimingInsert" below a verdict names the function of
// deliverylint that recognized the reason. Quote it when you report a wrong verdict.
//
// The handlers command lists handlers, the loops that feed them and the functions
// they dispatch to. A dash marks an unknown value. The acknowledgement modes are:
//
//	return    the handler's return acknowledges the message
//	explicit  a call acknowledges it
//	offset    a commit acknowledges it and all earlier messages
//	auto      the library or broker does, whatever the handler's outcome
//	response  a 2xx response does
//	none      no position is stored
//
// With -f json it writes:
//
//	{"version": 1, "handlers": [{"file", "line", "function", "package", "broker",
//	  "ack", "onError", "found", "cumulative", "does", "verdicts"}]}
//
// # Other commands
//
// The config and declare commands manage settings and annotations. They are
// described, with ignore comments, in docs/configuration.md. The scaffold command
// generates an outbox or inbox package; see docs/scaffold.md, and docs/wiring.md for
// its -wire flag. To list the flags of a command, run deliverylint help COMMAND.
package main

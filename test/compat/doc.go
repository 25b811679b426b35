// Package compat tests the two promises of docs/about/compatibility.md from the position of
// a user: another module that imports deliverylint and runs its command.
//
// Each folder testdata/vN holds files that one release wrote, which must not be
// regenerated. It leaves out those that an earlier folder has with the same bytes:
// its scripts run in all folders up to N, laid over one another. A folder with a
// go.mod replaces the earlier one of its name.
//
// To add a release, store its files in a new folder, raise the constant latest, and
// add a row to the table below. Then run go test ./test/fixtures -update in the root of
// the repository. That replaces each file that still repeats an earlier file by a
// pointer named FILE.same, which the tests follow.
//
// # Stored data
//
// These fixtures stay for good. A new format or encoding gets a new fixture.
//
//	Folder  Commit    First stored                      Fixtures
//	v1      e1df510   baseline, fingerprints,           rules
//	                  settings, comments
//	v2      2b3f980   outbox table 2, wired rows        service, wired
//	v3      a57e810a  answers, parked rows              service, wired
//	v4      a7e1b8de  accept, answers at positions,     service, wired
//	                  typed rows, claims by outbox ID
//	v5      1250abb4  require, sql, comments for        service, change, wired
//	                  removals, routes per program
//	v6      8b3fc48a  route prefixes, owners            service, wired, upgraded
//	v7      03ace513  outbox-call: rows                 called, claimed, wired
//	v8      6d3d7c75  outbox-call:// rows               called, claimed
//	v9      eaf74528  base64 strings in those rows,     called, service/repeated.yml
//	                  repeated sections
//	v10     93458549  types with /text and /base64,     called, service/settings.yml
//	                  paths.schema
//	v11     0dc6084a  rules set to on, baselines and    service/on.yml, mono, ignored
//	                  comments for shared modules
//	v12     b5e79636  paths.disable, an entry for       service/disabled.yml, mono
//	                  each caller in a workspace
//	v13     1d1b49ed  guesses, config in entries        large
//	v14     9d964a6c  doubtful, MongoDB's outbox        large, bays, mongo-outbox.json
//	v15     ac11085a  entries, answers and comments     broken
//	                  that name generated code
//	v16     5604d7c7  nothing new                       service/baseline.yml
//	v17     654814207 recorded files, and the names in  service, twins; the others are
//	                  Accept, Ignore and DeadLetters    in test/delivery/testdata/v1
//	v18     ec612eb84 topics, tables and calls in       service, twins, owned, called;
//	                  entries, rows by Owner, recorded  the others are in
//	                  files 2, the patterns in StopAt   test/delivery/testdata/v2
//
// A fingerprints.json is an extract of that release's JSON report. The services called
// and claimed have the outbox and the inbox of a fix, and rows.sql has what they stored.
// Rows need servers, so test/scaffold and recipes send them. They also send those in
// testdata/calls, whose service has a publish for each kind of argument. Its messages.txt is
// what it sends for "1000" and "order-2", and v8.sql, v9/called/rows.sql and v10.sql are what it
// stores instead once fixed. v10/called/rows.sql is v8.sql after the update to "/text".
// The service owned has an outbox that it calls, and rows of several owners.
//
// testdata/answers has a service, and the file that each release wrote when all its
// questions were answered with fine.
//
// # Programs
//
// Only the last release's folder has these fixtures. Move them to that of the next one,
// and write them again with its binary.
//
//	api.list, library.list       the declarations of the public packages
//	action.yml, hooks.yml        the GitHub action's inputs, and the pre-commit hooks
//	commands.txtar, flags.txtar  commands, flags and exit codes
//	reports.txtar, compare.txtar one JSON report of each kind, with its command
package compat

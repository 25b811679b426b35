// Package compat tests the two promises of docs/policy.md from the position of
// a user: another module that imports deliverylint and runs its command.
//
// The fixtures in testdata/v1 belong to commit e1df510 and must not be
// regenerated. A new format version gets a new folder beside them. In
// testdata/v1/service, that commit wrote:
//
//	baseline.yml          deliverylint baseline, with one entry then accepted
//	findings.json         deliverylint -f json
//	fix.json              deliverylint -f json ./invoices
//	errors.json           deliverylint -f json -tags broken ./broken
//	handlers.json         deliverylint handlers -f json
//	settings.yml          deliverylint config print, given every rule, kind and key
//	initial.yml           deliverylint config init
//	payments/payments.go  deliverylint declare -w
//
// The fixtures in testdata/v2 belong to commit 2b3f980. Its service has files of
// the same names, and:
//
//	sites.json  deliverylint -f json -sites, with two optional rules
//	map.json    deliverylint map -f json
//
// testdata/v2/wired is that service after scaffold outbox -wire, scaffold inbox
// and -fix -unsafe-fixes, without the generated tests. api.list lists the
// declarations of the public packages.
//
// The fixtures in testdata/v3 belong to commit a57e810a. Its service adds:
//
//	questions.json  deliverylint review -f json
//	answers.yml     deliverylint review -answers, with an answer to each question
//
// testdata/v3/wired is another service after scaffold outbox -wire and -fix
// -unsafe-fixes. rows.sql holds rows that it stored, which test/scaffold delivers.
//
// The fixtures in testdata/v4 belong to commit a7e1b8de. Its answers include an
// accepted finding and two bugs at positions. Its wired service also has an inbox,
// and rows.sql holds typed events and an inbox row keyed by an outbox row's ID.
//
// The fixtures in testdata/v5 belong to commit 1250abb4. Its service declares SQL in
// a comment and in the settings, and settings.yml and baseline.yml have each kind of
// requirement. testdata/v5/change holds edits that remove protections, the report of
// -compare HEAD -f json on them, and the comments that accept them. Its wired service
// has two programs with a route each, and rows.sql includes rows of a rejected topic.
//
// The fixtures in testdata/v6 belong to commit 8b3fc48a. The report in testdata/v6/change
// adds the files that were compared, skipped and not compared. Its wired service stores rows
// with a route prefix. testdata/v6/upgraded is the wired service of v5 with a call of Enqueue,
// after that commit regenerated it, and its rows name their owner.
//
// The fixtures in testdata/v7 belong to commit 03ace513. Its wired service is the upgraded one
// of v6, regenerated. testdata/v7/called is a service after -fix -unsafe-fixes, which generated
// its outbox and orders/relay.go. The types of its rows start with "outbox-call:".
//
// The fixtures in testdata/v8 belong to commit 6d3d7c75. Its called and claimed services are those
// of v7, after that commit's -fix -unsafe-fixes. The types of the rows start with "outbox-call://".
//
// The fixtures in testdata/v9 belong to commit eaf74528, which fixed claimed and calls/service. Its
// reports add the lines that accept findings, and repeated.yml has a section twice.
//
// The fixtures in testdata/v10 belong to commit 93458549, which fixed the same two services. Its
// settings add paths.schema. The types of its rows with several strings end in "/base64", and
// called/rows.sql has the rows of v8.sql after the update to "/text" that its relay asks for.
//
// The fixtures in testdata/v11 belong to commit 0dc6084a. The folder holds only what differs from v10,
// and its scripts run in both together. on.yml sets rules to on. mono has two services and a shared
// module, with the baselines of its root in two layouts and of one service. The files in ignored
// have the comments that its reports offered.
//
// The fixtures in testdata/v12 belong to commit b5e79636, and hold what differs from v10 and v11 together.
// disabled.yml has paths.disable, and the baseline of the workspace names each caller of a shared function.
//
// The fixtures in testdata/v13 belong to commit 1d1b49ed, and hold what differs from v12. In large, that commit
// wrote small.yml before the module was made large, and large.yml and guesses.json, a part of its report,
// afterwards. It wrote configured.yml and answers.yml with -config ci.yml, which confirms a guess.
//
// The fixtures in testdata/v14 belong to commit 9d964a6c, and hold what differs from v13. In large, that commit wrote
// withheld.json with the setting doubtful, and withheld.yml once the module was large. bays has its baseline and
// answers. mongo-outbox.json holds documents that its outbox for MongoDB has stored, which the tests in recipes send.
//
// The fixtures in testdata/v15 belong to commit ac11085a, and hold what differs from v14. Its action has the inputs
// of v14. broken holds two faulty files for the service called, and the baseline and answers that that commit wrote for each.
//
// The fixtures in testdata/v16 belong to commit 5604d7c7, and hold what differs from v15. change has a
// repair of the service, and the report of -require-repaired on it.
//
// The fixtures in testdata/v17 belong to commit 654814207. twins has several findings in each function.
//
// testdata/calls/service has a publish for each kind of argument, and messages.txt is what it sends for
// "1000" and "order-2". v8.sql, v9/called/rows.sql and v10.sql are the rows that it stores instead, once
// that release has fixed it. A changed encoding needs a new type of row, and a new file.
//
// testdata/answers/shop is examples/shop of commit a7e1b8de, after its declare -w. Beside it
// is the file that each release wrote when all its questions were answered with fine.
//
// action.yml and hooks.yml are the interfaces of a commit's GitHub action and
// pre-commit hooks. The outbox and inbox tables need database servers and are
// tested in test/scaffold.
package compat

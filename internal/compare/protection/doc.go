// Package protection finds the protections that a change has removed, and the flaws of those that it adds as a repair.
//
// # Algorithm
//
// [Extract] describes one revision. It inlines the calls below each entry point, and lists
// the writes, locks and publishes as the steps of a [Flow]. A [Step] holds facts: its
// transaction, its conditions, the tests that guard it, and what runs after it fails or
// changes no row. Inlining makes them independent of how the code is divided into functions,
// and needs no handler. Large code that many entry points share is related once (shared.go).
//
// Some facts say what a protection means: which fields make up a key (keys.go), which stored states
// and versions a guard admits (admissions.go), which rows a relay selects and in which order
// (polls.go), and whether messages take their turn (overlap.go). Others say whether a broker can drop
// the copies of a publish (messageids.go), whether a step after a commit outlives its request
// (requestcontexts.go), and whether a success is acknowledged (successes.go).
//
// A [Change] pairs the flows and steps of two revisions by operation and table. Names only
// break ties. It returns a [Loss] for each fact that a remaining step has lost, unless the
// step has gained a protection of the same purpose.
//
// [Change.Touched] says which protections of the edited code are still found, and which are missing.
//
// # Repairs
//
// Most of the exported functions serve package repair, which asks them about a finding that is gone.
// A rule's safe verdict answers only that rule's question, so a repair can be safe and still wrong.
// Extract records such mistakes in the [RepairFlaws] of a step, while it has the program. Functions such as [KeyFlaw]
// and [SettlementFlaw] later look them up by position (repairflaws_*.go). Others compare a step with
// the one that it replaces (repairs*.go). Package repair decides which flaws matter for which finding.
//
// # Soundness
//
// A loss needs evidence on both sides: the fact held before, and is now known not to hold.
// The absence of a loss therefore proves nothing, and neither does that of a flaw.
//
// # Known misses
//
// These breaks can pass without a note.
//
// Events and relays (losttx.go, lostpolls.go, skippedevents.go):
//   - An event or a relay comes to depend on a condition.
//   - An event is stored in the outbox and also published at once, so that it is sent twice.
//   - A relay gains an OFFSET, deletes unsent rows, or loses a session's lock such as pg_advisory_lock.
//   - A sort changes in Go or in squirrel, or in a query outside a relay.
//
// Duplicate checks (lostkeys.go, lostdedupekeys.go, claimfailures.go):
//   - A lookup for duplicates comes to ignore its error, or to apply only to some messages.
//   - An inbox row is deleted when its work is done.
//   - A key gains a host or an address that was stored in a map, or in a struct within another.
//   - Two consumers come to share the scope of an inbox, which is a prefix of its key.
//
// Guards and order (lostguards.go, lostadmissions.go, overlap.go):
//   - A guard on state in memory is weakened.
//   - A status check outside a handler admits further states.
//   - A guard admits a further transition from a state that it already admits.
//   - A helper's argument turns its lock off, or conditional updates give way to an existing
//     helper without the condition.
//   - Handlers with a guard in the database come to run concurrently, although they also copy
//     the state to a cache or another service.
//   - A worker fetches the current state for some jobs, but stores the state in the job itself
//     for others.
//
// Failures and options (aborts.go, lostretries.go, durability.go):
//   - The error of a statement in a PostgreSQL transaction is ignored, although a publish
//     follows it, or it has a deadline of its own.
//   - A Redis consumer stops reclaiming pending entries, or a write to Redis outside a handler
//     drops its error.
//   - An option falls back to its default in one function, while another function still sets it.
//   - A topic gains partitions in a later call, or by a count in a map or in one of several calls of a helper.
//
// Message IDs, contexts and acknowledgements (messageids.go, requestcontexts.go, successes.go):
//   - An ID gains a time other than in nanoseconds, becomes random in a function that also formats the time,
//     or is the hash of a body that gains a random value.
//   - A context reaches its step in a field, in an option, or in an outgoing HTTP request.
//   - One case of a handler loses its acknowledgement, while the work of another keeps it.
//   - A helper comes to report its success by the result that asks for a retry.
//
// Pairing the revisions (match.go, shared.go):
//   - A faulty consumer gains a case.
//   - A new caller of faulty code passes it a flag or a transaction, or replaces another caller.
//   - The same change also renames the handler, or adds a finding to another relay.
//   - The break is in large code with many callers, which is compared in less detail.
//
// # Known false losses
//
// A harmless change fails if a key moves to another field with the same value, if only a mutex
// keeps goroutines in order, or if an assignment restores the single partition that a literal has lost.
package protection

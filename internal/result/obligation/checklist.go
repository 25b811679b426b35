package obligation

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/result/rulename"
)

// A guide holds what the analysis cannot check about the repair of a rule's findings.
type guide struct {
	// harmless completes "No repair is needed if".
	harmless string
	// keep lists the behavior that such a repair tends to break.
	keep []string
}

const onlyStatements = "a new transaction holds only statements of its database: no cache, broker, goroutine or call to another service"

var keepWithClaim = []string{
	onlyStatements,
	"a failed write causes a redelivery, up to a limit, and any work before the claim is idempotent",
	"a duplicate is acknowledged, and code that uses a result of the skipped write gets the stored one",
	"the first delivery may fail after that transaction, so a duplicate still does the later work; a later write that must not repeat needs its own claim",
	"a message without an ID is still applied, and so is a call from code that handles no message",
	"each handler, and each transaction of one message, has a key of its own; an entity's ID is a key only if the effect happens once for each entity",
	"a status or lock that other code reads is set when it is today, and work that a crash interrupts can run again",
	"a total is added in its statement, or read under a lock, since different messages race too",
	"no statement follows a failed one in a PostgreSQL transaction, which is aborted by then",
	"the existing rows and the other writers of a table satisfy a new unique key",
}

var guides = map[string]guide{
	rulename.PublishOutsideTx: {
		harmless: "this message does not describe the write, may be lost (its readers poll, or the next one replaces it), is sent again after any failure, or is a request whose reply the code needs at once",
		keep: []string{
			"the same messages go out under the same conditions, and not before the writes and cache entries that their consumers need",
			onlyStatements,
			"a rollback leaves no earlier mark that makes a retry skip the change, and no error after the commit makes the caller repeat it",
			"a fallback for a failed publish still covers an outage, and does not run as well as the stored message",
			"messages whose order matters all go through the outbox, since a direct publish overtakes a stored one",
			"consumers tolerate a message that comes late or twice",
			"a message that holds a secret is stored encrypted",
		},
	},
	rulename.EarlyAck: {
		harmless: "this work may be lost (it is only a statistic, or the next message makes up for it)",
		keep: []string{
			"all that a redelivery repeats is idempotent, and no mark of the first attempt makes it skip the work",
			"the sender really retries, with a delay; the code's own retries and dead letters stay",
			"a message that can never succeed, such as an invalid one, neither loops nor blocks the others",
			"work that goes on after this failure today, such as the rest of a batch, is still done",
			"every path settles the message once, before its deadline; store longer work as a job",
		},
	},
	rulename.MissingInbox: {
		harmless: "every delivery is meant to count (as in a log of attempts), or a repeat does no damage",
		keep:     keepWithClaim,
	},
	rulename.CheckThenAct: {
		harmless: "the test is not meant to skip duplicates, a repeat does no damage, or losing the effect is better than repeating it",
		keep:     append([]string{"above all, nothing that today's check prevents happens twice, even for a message from before the fix"}, keepWithClaim...),
	},
	rulename.AssignState: {
		harmless: "messages for one row cannot arrive out of order, or any of them may win",
		keep: []string{
			"the version or time comes from one producer and grows with each change; a message without one is still applied",
			"every legal change still passes: a retry, a reopening, a message that arrives early, and a write by code that handles no message",
			"an out-of-order message is acknowledged, and does not publish the state that was rejected; a missing row is handled as today",
			"an out-of-order message still makes its increments, and sets the columns that no newer one sets",
			"a late payment for a row that was given up is recorded, so that it can be refunded",
			"if two changes can have the same version or time, the current state is fetched from the sender on a tie",
			"if messages about different objects share the row, as an old and a new subscription may, the guard compares the object's ID too",
		},
	},
}

// Checklist returns the advice for any repair of a rule's findings by hand.
func Checklist(rule string) string {
	list := func(title string, clauses []string) string {
		return title + "\n  - " + strings.Join(clauses, "\n  - ") + "\n\n"
	}
	required := list("After a fix, all of this must hold:", Of(rule))
	g, ok := guides[rule]
	if !ok {
		return required
	}
	return "No fix is needed if " + g.harmless + ".\n\n" + required + list("Keep what works today:", g.keep)
}

package obligation

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/base/slicex"
	"github.com/deliverylint/deliverylint/internal/result/category"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file words the test of a repair. A test that the old code passes proves nothing, so each one causes
// the very fault of its finding. Stopping the broker is not enough for that: a client keeps messages in
// memory until it reconnects, and only the end of its process loses them.

const (
	outage = "stop the broker, make two changes, kill the service, and start both: the real consumer must get the event of each stored change, as before"
	// A broker that is stopped refuses the connection, which even a publish without a confirmation notices.
	// The first message opens that connection, and shows whether a confirmed one outlasts the broker.
	freeze       = "with the consumer stopped, send one message, pause the broker's process with SIGSTOP, "
	failedInsert = "make the insert of the event fail, and then the write of the change: neither may be stored without the other"
	failedCommit = "make the write or its commit fail: no event may arrive; then stop the broker, make two changes, kill the service, and start both: each stored change's event must arrive"
	crashInWork  = "kill the service during the work for a message, and start it: that message must take effect once"
	twoRelays    = "run two relays with a slow broker, and store some events: each must arrive once, and no row stay pending"
	keyOrder     = "publish several changes of one entity, and make the first fail once: the consumer must apply them in order"
	failedSend   = "stop the broker, and publish: the caller must get an error, or the message must arrive later"
)

// failsFirst ends each test.
const failsFirst = ". See this fail on the old code first"

// usualTests holds the test of each kind of repair.
var usualTests = [...]string{
	Outbox:          outage,
	Job:             "make the insert of the job fail, and then the commit of the change: neither may be stored without the other",
	Resend:          outage,
	Relay:           freeze + "store some events, kill the service and the broker, and start all three: everything must arrive, and no row stay pending",
	Cleanup:         "stop the broker, store an event, and run the cleanup: old rows must be gone, and the event must still be sent",
	Confirmation:    freeze + "publish, kill the service and the broker, and start all three: each message whose publish has succeeded must arrive",
	OrderingKey:     keyOrder,
	Acknowledgement: "make the work fail for one message, and mend the cause: that message must take effect once or be in the dead-letter queue, and later ones must be handled",
	DuplicateCheck:  "deliver a real message to two replicas at once, and then a different one about the same entity: each must take effect once, without an error",
	IdempotencyKey:  "deliver one message twice, and then a different one about the same entity: the other service must act once for each",
	OrderingGuard:   "make three changes within a second, and deliver the first and the second late: every reader must see the third",
	Requirement:     "kill the service during an outage of the broker, deliver a message twice, or deliver it late, whichever the requirement is about: the result must be that of a normal run",
}

// testsByCategory is for the categories whose fault the usual test does not cause.
var testsByCategory = map[string]string{
	category.InsideTx:           failedCommit,
	category.BeforeWrite:        failedCommit,
	category.OutboxOutsideTx:    failedInsert,
	category.OutboxErrorIgnored: failedInsert,
	category.OutboxUncommitted:  "take each path that reports success: both the change and its event must be stored",
	category.NotLocked:          twoRelays,
	category.LockEndsEarly:      twoRelays,
	category.CursorGap:          "keep one transaction open until the event of a later one has been sent, and commit it: its event must arrive",
	category.Overtaking:         keyOrder,
	category.ShortRetention:     "run the cleanup, and deliver the oldest message that the broker still has: it must be skipped",
	category.Transient:          "stop the consumer, publish, restart the broker, and start the consumer: the message must arrive",
	category.DroppedError:       failedSend,
	category.LoggedError:        failedSend,
	category.PartialBatch:       "have the broker refuse one message of a batch: the caller must get an error, or that message must be sent again",
	category.NoFlush:            "publish, and let the program exit at once: the message must arrive",
	category.BeforeEffect:       crashInWork,
	category.AutoAck:            crashInWork,
	category.NoReclaim:          crashInWork,
	category.OutOfOrder:         "hold up the work for one message until a later one is done, kill the service, and start it: both must take effect once",
	category.Unbounded:          "send a message that always fails, and then a good one: the first must end in the dead-letter queue, and the second take effect",
	category.LosesPlace:         keyOrder,
	category.RepublishNotAtomic: "make the work fail for one message, and have the broker refuse its copy: the message must come again",
	category.MarkBeforeEffect:   "kill the service between the record of a message and its work, start it, and deliver the message again: it must take effect once",
	category.RecordOutsideTx:    "make the record of a message fail once, and deliver the message again: it must take effect once",
	category.VolatileStore:      "deliver a message, restart the service with an empty cache, and deliver it again: it must take effect once",
	category.BeforeCommit:       "make the commit fail: the other service must not be left with the effect",
}

// UseLibrary takes the place of an experiment that the library deliverytest makes. The command that prints an example follows it.
const UseLibrary = "record a test and see it fail before the fix, and see it pass afterwards. For an example test, run"

// test returns the instruction for testing repairs of kind k.
func (k Kind) test(n Facts) string {
	examples := slices.DeleteFunc(slices.Clone(n.Tests), func(name finding.TestName) bool { return name == "" })
	commands := strings.Join(slicex.Map(examples, finding.TestName.Command), ", and ")
	switch len(examples) {
	case 0:
		return k.experiment(n.Categories)
	case len(n.Tests):
		return UseLibrary + " " + commands
	}
	return k.experiment(n.Categories) + ". Where the service allows it, " + UseLibrary + " " + commands
}

// experiment returns the instruction for testing them by hand, for findings of the given categories.
func (k Kind) experiment(categories []string) string {
	var tests []string
	for _, name := range categories {
		if test, ok := testsByCategory[name]; ok && k != Job { // a job needs no broker, whatever its category
			tests = slicex.AppendNew(tests, test)
		} else {
			tests = slicex.AppendNew(tests, usualTests[k])
		}
	}
	if slices.Contains(tests, failedCommit) { // it includes the outage
		tests = slices.DeleteFunc(tests, func(test string) bool { return test == outage })
	}
	if len(tests) == 0 {
		tests = []string{usualTests[k]}
	}
	return strings.Join(tests, ". Also ") + failsFirst
}

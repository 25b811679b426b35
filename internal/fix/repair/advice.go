package repair

import (
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/category"
)

// An advice is the repair of a category whose change is local. In the text, CALL stands
// for the reported call.
type advice struct {
	text string
	// needsID reports whether the repair uses the ID of the message.
	needsID bool
	// relays reports whether the repair selects the rows of an outbox.
	relays bool
}

var advices = map[string]advice{
	category.DroppedError:  {text: "Check the error of CALL and return it, so that the caller retries or the message is redelivered."},
	category.LoggedError:   {text: "Return the error of CALL instead of only logging it, so that the caller retries or the message is redelivered."},
	category.NoAcks:        {text: "Configure the producer of CALL to wait for all in-sync replicas."},
	category.NoConfirms:    {text: "Put the channel of CALL into confirm mode when it is opened, wait for the confirmation of each message, and return an error unless it is an ack. The broker also acks a message that no queue takes. To detect that, publish it as mandatory, read NotifyReturn, and treat a returned message as failed."},
	category.UnreadResults: {text: "Use the synchronous form of CALL, or read the producer's results and send each failed message again."},
	category.Unawaited:     {text: "Keep the result of CALL, wait for it, and return its error."},
	category.NoFlush:       {text: "Flush or close the producer of CALL before the program exits, and check the error. Deferred calls do not run after os.Exit."},
	category.PartialBatch:  {text: "Read the failed entries in the response of CALL. Send them again, or return an error if there are any."},
	category.BufferFull:    {text: "When the buffer of CALL is full, wait and try again, or return an error."},

	category.NoKey:         {text: "Set the key of the message of CALL to the ID of the entity that it describes."},
	category.PerMessageKey: {text: "Replace the key of CALL, which differs for each message, by the ID of the entity that the message describes."},
	category.KeyIgnored:    {text: "Make the producer of CALL partition or order the messages by their key."},

	category.NotLocked:         {text: "Keep two relays from sending the rows that CALL selects.", relays: true},
	category.MarkBeforeConfirm: {text: "Mark or delete a row only after the broker has confirmed its message. Wait for the result of the publish, and leave the row pending if it fails."},
	category.CursorGap:         {text: "Make CALL select the rows that are not marked as sent, instead of those after a cursor, and mark each after its publish. First mark the rows that were sent already.", relays: true},
	category.NoRelay:           {text: "Start a relay from main for the table that CALL fills. It publishes the pending rows in order, and marks those that the broker confirms.", relays: true},
	category.NoPrune:           {text: "Start a periodic job from main that deletes the old, finished rows of the table of CALL. An inbox must keep a row while its message can be redelivered."},
	category.ShortRetention:    {text: "Make CALL keep the rows for longer than the broker keeps the messages."},

	category.NoIdempotencyKey: {text: "Send that ID as the idempotency key of CALL, with a prefix that is unique to this call.", needsID: true},
	category.KeyPerAttempt:    {text: "Derive the idempotency key of CALL from that ID instead of generating it.", needsID: true},
	category.BeforeRecord:     {text: "A crash after CALL and before its record repeats it. Send that ID as its idempotency key.", needsID: true},
	category.BeforeCommit:     {text: "A rollback does not undo CALL. Store the request in an outbox row of this transaction, and let a relay make the call with the row's ID as its idempotency key."},

	category.Unbounded:          {text: "Limit the deliveries of the message that CALL returns to the broker, and keep it in a dead-letter queue at the limit. Send one that cannot be decoded there at once."},
	category.LosesPlace:         {text: "CALL lets later messages overtake this one. Retry in place a limited number of times, or make the handler compare the version of each message."},
	category.RepublishNotAtomic: {text: "Wait until the broker has confirmed the copy that CALL publishes, and acknowledge the original only then. If the publish fails, have the original redelivered."},
}

// followAdvice plans the repair of the rules whose findings need one local change.
func (p *planner) followAdvice() {
	callers, site := p.split(p.f.Pos)
	a := advices[p.f.Category]
	if a.needsID {
		p.chooseID(append(callers, site...))
	}
	text := strings.ReplaceAll(a.text, "CALL", site[0].Callee)
	if a.relays {
		text += " " + p.dialect().shareRows
	}
	if o := p.f.Option; o != nil && o.Value != "" {
		text += " Set " + o.Name + " to " + strings.ReplaceAll(o.Value, "pkg.", "the library's ") + "."
	}
	if p.f.Category == category.Unbounded {
		text += redeliveries[p.handler().Broker].limit
	}
	p.step(p.f.Pos, text, "")
}

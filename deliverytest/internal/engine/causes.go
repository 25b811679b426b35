package engine

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/judge"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file names the cause for which a fault-free run has failed, and the line that the test
// lacks. A publish that stays refused fails the test. All else here only chooses advice.

// A refusal is a publish that a broker has refused, and has not taken since.
type refusal struct {
	// Refusal holds the message, the broker's reason and the proxy's advice.
	op.Refusal
	// broker is the name of the broker, such as "RabbitMQ".
	broker string
}

var _ op.RefusalRecorder = gate{}

// RecordRefusal implements [op.RefusalRecorder]. It skips a topic that the test ignores.
func (g gate) RecordRefusal(refused op.Refusal) {
	r := g.run
	r.locked(func() {
		if !g.hasEnded() && !r.Ignores(state.TopicPrefix+refused.Message.Topic, "") {
			r.refusals = append(r.refusals, refusal{refused, g.server})
		}
	})
}

// forgetRefusals records that a broker has taken m. An earlier attempt with the same topic, and the
// same body or ID, then no longer counts as refused. The caller holds run.mu.
func (r *run) forgetRefusals(m op.Message) {
	r.refusals = slices.DeleteFunc(r.refusals, func(earlier refusal) bool {
		e := earlier.Message
		return e.Topic == m.Topic && (bytes.Equal(e.Body, m.Body) || e.ID != "" && e.ID == m.ID)
	})
}

// checkRefusals returns an error that names each topic with a publish that stays refused, or nil.
// The caller must not hold run.mu.
func (r *run) checkRefusals() error {
	var topics, sentences []string
	r.locked(func() {
		for _, refused := range r.refusals {
			topic := refused.Message.Topic
			if slices.Contains(topics, topic) || len(topics) == maxTopics {
				continue
			}
			topics = append(topics, topic)
			sentences = append(sentences, fmt.Sprintf("%s refuses the publish to %s: %s", refused.broker, topic, refused.Why))
			if refused.Advice != "" && !slices.Contains(sentences, refused.Advice) {
				sentences = append(sentences, refused.Advice)
			}
		}
	})
	if topics == nil {
		return nil
	}
	return fmt.Errorf("%s.\nIf the test need not see these messages, add %s to Ignore",
		strings.Join(sentences, ".\n"), quoted(patternsFor(topics)))
}

// clues holds what the servers have said about one message, as far as it may explain why the message
// has failed.
type clues struct {
	// failure is the latest error of a statement, after the statement's name, or "".
	failure string
	// missed is the name of an UPDATE that has changed no row in a table that nothing has changed
	// since, or of a SELECT that has found no row and is the latest statement. It is zero otherwise.
	missed op.Name
	// filled holds the tables into which the service has inserted a row.
	filled []string
	// isRejected is true if the consumer has finally rejected the message.
	isRejected bool
}

// cluesOf returns the clues for the message with the given index. The caller holds run.mu.
func (r *run) cluesOf(message int) *clues {
	if r.clues[message] == nil {
		r.clues[message] = new(clues)
	}
	return r.clues[message]
}

// hasClue reports whether a refused publish, or a statement that has failed or has missed its row,
// may explain why the message with the given index is not finished. The caller holds run.mu.
func (r *run) hasClue(message int) bool {
	c := r.cluesOf(message)
	return len(r.refusals) > 0 || c.failure != "" || c.missed != op.Name{}
}

// collectClues records the response to the statement o, which has been made for the work w. The
// caller holds run.mu.
func (r *run) collectClues(w *work, o op.Operation, response op.Response) {
	if w.HasPolled() { // it is usual for a relay to find no row
		return
	}
	c := r.cluesOf(w.Message)
	switch verb := o.Name.Verb; {
	case response.HasFailed && response.Remark != "":
		// In PostgreSQL, each later statement of the transaction only says that it has been aborted.
		if !strings.Contains(response.Remark, "transaction is aborted") {
			c.failure = o.Name.String() + " fails. " + response.Remark
		}
	case response.HasFailed, o.IsTxControl():
	case response.Rows == 0 && (verb == "UPDATE" || verb == "SELECT" && c.missed.Verb != "UPDATE"):
		c.missed = o.Name
	case c.missed.Verb == "SELECT", c.missed.Target == o.Table() && o.Kind == op.Write && response.Rows > 0:
		c.missed = op.Name{}
	}
	if o.Name.Verb == "INSERT" && response.Rows > 0 && !slices.Contains(c.filled, o.Table()) {
		c.filled = append(c.filled, o.Table())
	}
}

// withCause returns err, the error of the fault-free run r, together with what may have caused it
// and the line that the test may lack. The caller must not hold run.mu.
func (r *run) withCause(err error) error {
	if err == nil || errors.Is(err, errOutdated) {
		return err
	}
	message := -1
	r.locked(func() {
		if p := r.current; p != nil && p.work != nil {
			message = p.work.Message
		}
	})
	problem := new(judge.Problem)
	if refused := r.checkRefusals(); refused != nil {
		err = fmt.Errorf("%w.\nAfter that, %w", refused, err)
	} else if isExplained := errors.As(err, &problem) && problem.Kind == judge.Misuse; !isExplained {
		err = r.withClues(message, err)
	}
	return r.withHints(err)
}

// unknownTopic is the error of kafka-go's Writer for a topic that does not exist. The Writer looks
// the topic up in its own list, so the broker never gets to refuse the publish.
const unknownTopic = "Unknown Topic Or Partition"

// withHints returns err with the advice on what the run's servers lack, such as an exchange or a
// topic. It returns nil if err is nil. The caller must not hold run.mu.
func (r *run) withHints(err error) error {
	if err == nil {
		return nil
	}
	for _, server := range r.all() {
		if d, ok := server.(op.Diagnoser); ok {
			for _, hint := range strings.Split(d.WhyStuck(), ".\n") {
				if !strings.Contains(err.Error(), hint) {
					err = fmt.Errorf("%w.\n%s", err, hint)
				}
			}
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if strings.Contains(err.Error(), unknownTopic) || r.trace.HasPrinted(unknownTopic) {
		return fmt.Errorf("%w.\nA Kafka topic is missing. List each topic that the service writes to, "+
			`as in kafkatest.Addr(p, "TOPIC")`, err)
	}
	return err
}

// withClues returns err, which is about the message with the given index, together with the
// statement that has failed or has missed its row. The caller must not hold run.mu.
func (r *run) withClues(message int, err error) error {
	var c clues
	r.locked(func() { c = *r.cluesOf(message) })
	_, serverText, _ := strings.Cut(c.failure, " responds: ")
	if !strings.Contains(err.Error(), serverText) {
		err = fmt.Errorf("%s.\nAfter that, %w", c.failure, err)
	}
	switch {
	case strings.Contains(serverText, "foreign key constraint"):
		err = fmt.Errorf("%w.\nInsert the row that the foreign key refers to in Setup", err)
	case c.missed != op.Name{}:
		err = fmt.Errorf("%w.\nBefore that, %s has found no row. If the row should exist, insert it in Setup", err, c.missed)
	}
	if table, id := r.generatedID(message); table != "" {
		err = fmt.Errorf("%w.\nThe test moves each sequence, so a new row of %s has got the ID %s. "+
			"If %s refers to that row by a number, insert the row in Setup with a fixed ID instead",
			err, table, id, r.Method.NameOf(message))
	}
	return err
}

var (
	// smallNumber matches a number that a user may expect an empty database to generate.
	smallNumber = regexp.MustCompile(`\b[1-9]\d?\b`)
	// movedNumber matches a whole value that a sequence may return during a run.
	movedNumber = regexp.MustCompile(`^[1-9]\d{3,8}$`)
)

// generatedID returns a table in which an earlier message has created a row, and the row's generated
// ID, if the message with the given index has a small number that may be meant for that row.
// Otherwise table is "". The caller must not hold run.mu.
func (r *run) generatedID(message int) (table, id string) {
	if message < 1 || !smallNumber.MatchString(r.Messages[message]) {
		return "", ""
	}
	var filled []string
	r.locked(func() {
		for i := range message {
			filled = append(filled, r.cluesOf(i).filled...)
		}
	})
	// If the rows cannot be read, there is only no advice.
	rows, _ := r.rows()
	sent := strings.Join(r.Messages, " ")
	for _, e := range r.seed.Changes(rows) {
		id := strings.Trim(cmp.Or(e.Row["id"], e.Row[strings.TrimSuffix(e.Source, "s")+"_id"]), `"`)
		isFilled := slices.ContainsFunc(filled, func(table string) bool { return isSameTable(table, e.Source) })
		if isFilled && movedNumber.MatchString(id) && !strings.Contains(sent, id) {
			return e.Source, id
		}
	}
	return "", ""
}

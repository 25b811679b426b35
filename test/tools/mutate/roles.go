package main

import (
	"go/ast"
	"regexp"
	"slices"
)

// roles say which protections depend on a function.
type roles struct {
	consumes  bool   // it runs for a delivered message
	atomicFor family // it runs in the transaction of an outbox or inbox, or ""
	failsFor  family // its error prevents an ack or a relay's mark, or ""
}

var (
	messageType     = regexp.MustCompile(`amqp.*\.Delivery$|sarama\.Consumer(Message|GroupClaim)$|(nats\.go|jetstream)\.Msg$|kgo\.Record$|\.XMessage$|(kafka-go|kafka|pubsub|nsq|sqs|sqs/types)\.Message$`)
	ackedByReturn   = regexp.MustCompile(`asynq\.Task$|river\.Job$|watermill/message\.Message$|stripe-go.*\.Event$`)
	subscribeMethod = regexp.MustCompile(`Subscribe|Consume|Receive|Handle`)
	webhookHandler  = regexp.MustCompile(`(?i)^(handle|process|receive|stripe|github|payment)\w*webhook(event|handler)?$`)
)

func (p *program) assignRoles() {
	for _, f := range p.functions {
		if f.isHandler() {
			f.markConsumer()
		}
	}
	for _, f := range p.functions {
		if f.isDead() {
			continue
		}
		if fam := f.transactionFamily(); fam != "" {
			f.markAtomic(fam)
		}
		if f.takes(ackedByReturn) {
			f.markFailing(ack)
		}
		for _, h := range f.handoffs(changes, acks) {
			h.work.markFailing(ack)
		}
		for _, h := range f.handoffs(publishes, marksEvent) {
			h.work.markFailing(producer)
		}
	}
}

func (f *function) isHandler() bool {
	switch {
	case f.takes(messageType), f.takes(ackedByReturn), webhookHandler.MatchString(f.decl.Name.Name):
		return true
	case f.passedTo != nil && f.passedTo.callsInto(brokerPackage):
		return subscribeMethod.MatchString(f.passedTo.name())
	}
	return slices.ContainsFunc(f.ownCalls, func(c *call) bool {
		wrapsAck := c.effects()&^(nacks|publishes) == acks
		return wrapsAck || c.direct.has(receives)
	})
}

func (f *function) takes(typ *regexp.Regexp) bool {
	for v := range f.signature.Params().Variables() {
		if typ.MatchString(typeName(v.Type())) {
			return true
		}
	}
	return false
}

func (f *function) markConsumer() {
	if f.consumes {
		return
	}
	f.consumes = true
	for _, c := range f.ownCalls {
		for _, g := range c.callees {
			g.markConsumer()
		}
	}
}

// isTxBody reports whether f is a literal that is run in a transaction.
func (f *function) isTxBody() bool {
	c := f.passedTo
	if f.literal == nil || c == nil {
		return false
	}
	return txRunnerName.MatchString(c.name()) || c.effects().has(begins) && !f.effects.has(begins)
}

// begin returns the step with which f opens a transaction for its own use.
func (f *function) begin() (step, bool) {
	for _, s := range f.steps() {
		if is[*ast.AssignStmt](s.stmt) && s.does(begins) && !s.does(writes|commits) {
			return s, true
		}
	}
	return step{}, false
}

// transactionFamily returns the protection that f's own transaction provides, or "".
func (f *function) transactionFamily() family {
	if _, ok := f.begin(); !ok && !f.isTxBody() {
		return ""
	}
	recordsMessage := slices.ContainsFunc(f.ownCalls, func(c *call) bool { return c.effects()&writes == claims })
	switch {
	case !f.effects.has(changes):
		return ""
	case f.consumes && (recordsMessage || f.duplicateChecks() != nil):
		return duplicates
	case f.effects.has(storesEvent):
		return producer
	}
	return ""
}

func (f *function) markAtomic(fam family) {
	if f.atomicFor != "" {
		return
	}
	f.atomicFor = fam
	for _, c := range f.ownCalls {
		for _, g := range c.callees {
			if !g.effects.has(begins) && !g.isTxBody() {
				g.markAtomic(fam)
			}
		}
	}
}

func (f *function) markFailing(fam family) {
	if f.failsFor != "" {
		return
	}
	f.failsFor = fam
	for _, s := range f.steps() {
		if s.returnedError() != nil {
			s.markFailing(fam)
		}
	}
}

func (c *call) markFailing(fam family) {
	for _, g := range c.callees {
		g.markFailing(fam)
	}
}

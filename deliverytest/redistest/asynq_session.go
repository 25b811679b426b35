package redistest

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file handles the commands of asynq. The server runs asynq's own scripts. The proxy reports
// them to the test engine as publishes and acknowledgements, and chooses which task a poll finds.

// A worker holds what one process does with asynq.
type worker struct {
	// queues lists the queues that the process reads.
	queues []queue

	// round lists the queues that the process has found empty since it last began to poll its queues.
	round []queue

	// isImpatient is true once the process has hung up on a poll that the proxy was holding.
	isImpatient bool

	// missed lists the tasks whose connection the process has closed in place of a further command.
	missed []taskKey

	// unanswered holds the arguments of each enqueue whose reply the process has missed.
	unanswered [][]string
}

// handleAsynq handles c, a command with the role tasking.
func (s *session) handleAsynq(c cmd) error {
	s.isBroker.Store(true)
	if c.verb == "SUBSCRIBE" {
		// The confirmation is a push message, which [session.serve] passes on.
		return s.backend.send(c.words)
	}
	script := asynqScripts[c.checksum()]
	if script.does != maintains && len(c.arguments()) <= script.messageAt {
		return errProtobuf
	}
	switch script.does {
	case announces:
		return s.announce(c)
	case enqueues:
		return s.enqueue(c, c.arguments()[script.messageAt])
	case dequeues:
		return s.dequeue(c)
	case completes, archives, retries, requeues:
		return s.release(c, script.does)
	default:
		return s.maintain(c)
	}
}

// arguments returns the arguments of the script c that follow its keys.
func (c cmd) arguments() []string { return c.words[3+len(c.keys):] }

// queue returns the queue of the script c, whose first key ends with the given suffix.
func (c cmd) queue(suffix string) queue {
	return queue{c.db, strings.TrimSuffix(strings.TrimPrefix(c.keys[0].name, "asynq:{"), "}:"+suffix)}
}

// runUnrecorded runs a command of the client whose changes are no part of the final state. The caller
// must hold server.mu.
func (s *session) runUnrecorded(words []string) (value, error) {
	reply, err := s.backend.ask(words...)
	if err == nil {
		_, err = s.takeEffect()
	}
	return reply, err
}

// maintain runs c without a fault. The command may make a task pending, as asynq's forwarder does.
func (s *session) maintain(c cmd) error {
	_, err := s.perform(action{run: func() (value, []op.Response, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		defer s.wake()
		reply, err := s.runUnrecorded(c.words)
		return reply, nil, err
	}})
	return err
}

// announce handles the script c, a worker's heartbeat.
func (s *session) announce(c cmd) error {
	const infoAt = 1
	if len(c.arguments()) <= infoAt {
		return errProtobuf
	}
	info, err := parseProtobuf(c.arguments()[infoAt])
	if err != nil {
		return err
	}
	priorities, err := info.mapping(queuesField)
	if err != nil {
		return err
	}
	s.mu.Lock()
	for _, priority := range headersOf(priorities) {
		s.reads(queue{c.db, priority.Name})
	}
	s.mu.Unlock()
	return s.maintain(c)
}

// reads records that the process reads q. The caller must hold server.mu.
func (c *client) reads(q queue) {
	if !slices.Contains(c.worker.queues, q) {
		c.worker.queues = append(c.worker.queues, q)
	}
	if !slices.Contains(c.tasks.consumed, q) {
		c.tasks.consumed = append(c.tasks.consumed, q)
	}
}

// These are the replies of the scripts that enqueue.
var (
	// enqueued says that the task has been added.
	enqueued = value{kind: integer, text: "1"}
	// idIsTaken says that the queue has a task with the same ID.
	idIsTaken = value{kind: integer, text: "0"}
	// isNotUnique says that another task holds the lock of the option Unique.
	isNotUnique = value{kind: integer, text: "-1"}
)

// enqueue handles the script c, which adds the task with the given message, as a publish.
func (s *session) enqueue(c cmd, encoded string) error {
	m, err := parseTaskMessage(encoded)
	if err != nil {
		return err
	}
	t := task{taskMessage: m, routing: routing{owner: s.client, isOwn: true, isStopped: op.Stops(s.gate, m.typeName)}}
	reply, err := s.perform(action{
		operations: []op.Operation{op.Publishing(m.published(), op.NoRisk)},
		run: func() (value, []op.Response, error) {
			reply, err := s.addTask(c, t)
			response := op.Response{HasFailed: reply.isFailure()}
			switch reply.text {
			case enqueued.text:
				response.Outcome = op.Stored
			case idIsTaken.text:
				s.gate.Note("gets ErrTaskIDConflict")
			case isNotUnique.text:
				s.gate.Note("gets ErrDuplicateTask")
			}
			return reply, []op.Response{response}, err
		},
	})
	if errors.Is(err, errOver) && reply.text == enqueued.text {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.worker.unanswered = append(s.worker.unanswered, c.arguments())
	}
	return err
}

// addTask runs the script c, which adds t, and returns the script's reply.
//
// go-redis repeats a script within milliseconds if the reply is lost. The repeat finds the task in the
// queue, unless a worker has finished the task by then. The proxy always lets the repeat win that race.
func (s *session) addTask(c cmd, t task) (value, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	isSame := func(arguments []string) bool { return slices.Equal(arguments, c.arguments()) }
	if i := slices.IndexFunc(s.worker.unanswered, isSame); i >= 0 {
		s.worker.unanswered = slices.Delete(s.worker.unanswered, i, i+1)
		if t.uniqueKey != "" {
			return isNotUnique, nil
		}
		return idIsTaken, nil
	}
	q := queue{c.db, t.queueName}
	if err := s.finishRivals(q, t.taskMessage); err != nil {
		return value{}, err
	}
	reply, err := s.runUnrecorded(c.words)
	if reply.text == enqueued.text && err == nil {
		t.mayPrecedeRetry, err = s.isDueWithin(taskKey{q, t.id}, firstRetryDelay)
		s.tasks.putLast(taskKey{q, t.id}, t)
		s.wake()
	}
	return reply, err
}

// longestPoll is for how long the proxy holds a poll. It is well below the time for which go-redis waits
// for a reply by default, and also delays the shutdown of a worker.
const longestPoll = shortestTimeout * 9 / 10

// dequeue handles the script c, a worker's poll of one queue.
//
// A worker polls its queues in turn, and sleeps for about a second if all are empty. So the proxy holds
// the first poll of each round until any queue has a task for the process.
func (s *session) dequeue(c cmd) error {
	q := c.queue("pending")
	s.mu.Lock()
	s.reads(q)
	if slices.Contains(s.worker.round, q) {
		s.worker.round = nil
	}
	isHeld := len(s.worker.round) == 0 && !s.worker.isImpatient
	s.worker.round = append(s.worker.round, q)
	s.mu.Unlock()

	timeout := time.NewTimer(longestPoll)
	defer timeout.Stop()
	reply := value{kind: bulk, isAbsent: true}
	err := s.await(timeout.C, func() (bool, error) {
		if err := s.returnMissedTasks(); err != nil {
			return true, err
		}
		b, err := s.backlog()
		if i := slices.IndexFunc(b.pending, func(at taskKey) bool { return at.queue == q }); i >= 0 && err == nil {
			reply, err = s.takeTask(c, b.pending[i])
		}
		return len(b.pending) > 0 || !isHeld, err
	})
	if err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.worker.isImpatient = true
		return err
	}
	s.reply(reply)
	return nil
}

// takeTask runs the poll c so that it finds the given task, unless the queue is paused. The caller must
// hold server.mu.
func (s *session) takeTask(c cmd, at taskKey) (value, error) {
	_, err := s.doUnrecorded(at.db, []string{"LREM", at.key("pending"), "0", at.id}, []string{"RPUSH", at.key("pending"), at.id})
	if err != nil {
		return value{}, err
	}
	reply, err := s.runUnrecorded(c.words)
	if err != nil || reply.isNull() || reply.isFailure() {
		return reply, err
	}
	t := s.tasks.byKey[at]
	t.owner = s.client
	s.tasks.byKey[at] = t
	s.worker.round = nil
	s.lastTask = &at
	// The worker extends a lease by the ID that it sees, which is not the stored ID of a duplicate.
	_, err = s.doUnrecorded(at.db, []string{"ZADD", at.key("lease"), "XX", unixTime(time.Now().Add(time.Hour)), at.id})
	return reply, err
}

// recordMissedTask is called when the session has ended. go-redis closes a connection whose reply is late,
// as on a busy machine, and polls again. Its worker then never sees the task in that reply.
func (s *session) recordMissedTask() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.lastTask != nil {
		s.worker.missed = append(s.worker.missed, *s.lastTask)
		s.wake()
	}
}

// returnMissedTasks makes the tasks that the process has missed pending again, if they are still active.
// Only a process that goes on polling calls it, and not one that has crashed. The caller must hold server.mu.
func (c *client) returnMissedTasks() error {
	missed := c.worker.missed
	c.worker.missed = nil
	for _, at := range missed {
		removed, err := c.doUnrecorded(at.db, []string{"LREM", at.key("active"), "0", at.id}, []string{"ZREM", at.key("lease"), at.id})
		if err == nil && removed[0].count() > 0 {
			err = c.makePending(at)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// release handles the script c, with which a worker ends an attempt at a task in the way how.
func (s *session) release(c cmd, how purpose) error {
	id := c.arguments()[0]
	shown := taskKey{c.queue("active"), id}
	if how == archives || how == retries {
		shown.queue = c.queue("t:" + id)
	}
	s.mu.Lock()
	_, t, err := s.activeTask(shown)
	subject := "the task"
	if t.isOrphan() {
		subject = "the task of a crashed worker"
	}
	s.mu.Unlock()
	if err != nil {
		return err
	}
	a := action{run: func() (value, []op.Response, error) {
		reply, err := s.releaseTask(c, how, shown)
		return reply, nil, err
	}}
	switch how {
	case completes:
		a.operations = []op.Operation{t.acknowledgement(t.typeName, "marks the task as done")}
	case archives:
		a.operations = []op.Operation{t.acknowledgement(t.typeName, "archives "+subject)}
		a.operations[0].IsRejection = true
	case retries:
		s.gate.Note("keeps " + subject + " for a retry")
		s.gate.Requeued(op.Requeue{}) // There is no limit, since asynq archives a task rather than drop it.
	case requeues:
		s.gate.Note("gives the task back to its queue")
		s.gate.Requeued(op.Requeue{})
	}
	_, err = s.perform(a)
	return err
}

// activeTask returns the process's active task whose handler sees the ID in shown. It returns shown and
// the zero task if there is none. The caller must hold server.mu.
func (c *client) activeTask(shown taskKey) (taskKey, task, error) {
	b, err := c.backlog()
	for _, at := range b.active {
		if t := c.tasks.byKey[at]; at.queue == shown.queue && t.id == shown.id {
			return at, t, err
		}
	}
	return shown, task{}, err
}

// releaseTask runs the script c of [session.release], with the stored ID in place of the ID in shown.
func (s *session) releaseTask(c cmd, how purpose, shown taskKey) (value, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	at, t, err := s.activeTask(shown)
	if err != nil {
		return value{}, err
	}
	c.words = slices.Clone(c.words)
	c.arguments()[0] = at.id
	if i := slices.Index(c.words, shown.hash()); i >= 0 {
		c.words[i] = at.hash()
	}
	reply, err := s.runUnrecorded(c.words)
	if err != nil || reply.isFailure() {
		return reply, err
	}
	if how == archives {
		s.tasks.archived++
	}
	s.tasks.putLast(at, t)
	s.wake()
	return reply, nil
}

package redistest

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"
)

// This file reads and changes the queues of asynq on the server. The server knows the state of each
// task, and the proxy only records whom a task is for. The callers of all methods hold server.mu.

// A queue is a queue of asynq.
type queue struct {
	// db is the number of the queue's database.
	db int

	// name is the queue's name, such as "default".
	name string
}

// key returns the name of one of the queue's keys, such as "asynq:{default}:pending" for "pending".
func (q queue) key(suffix string) string { return "asynq:{" + q.name + "}:" + suffix }

// A taskKey identifies a task on the server.
type taskKey struct {
	queue

	// id is the ID under which the server stores the task. It differs from the ID in the task's
	// message only for a duplicate that the test has sent while the server still had the original.
	id string
}

// hash returns the name of the key that holds the task's message and state.
func (at taskKey) hash() string { return at.key("t:" + at.id) }

// A task is the proxy's record of one task.
type task struct {
	taskMessage
	routing

	// turn orders the tasks by when they were enqueued, or have last failed.
	turn int

	// mayPrecedeRetry is true if the task was scheduled with a delay below [firstRetryDelay].
	mayPrecedeRetry bool
}

// firstRetryDelay is a little more than the longest time for which asynq delays a first retry by default.
const firstRetryDelay = 50 * time.Second

// A taskRecord is the proxy's record of the queues of one server.
type taskRecord struct {
	// byKey holds each task that has been enqueued, even if the task is done.
	byKey map[taskKey]task

	// consumed lists the queues that any process of the service has read.
	consumed []queue

	// turns is the highest [task.turn] so far.
	turns int

	// archived counts the tasks that workers have archived.
	archived int
}

func newTaskRecord() taskRecord { return taskRecord{byKey: map[taskKey]task{}} }

// putLast records t, with a later turn than all other tasks have.
func (r *taskRecord) putLast(at taskKey, t task) {
	r.turns++
	t.turn = r.turns
	r.byKey[at] = t
}

// A backlog holds the tasks that one process may consume, by their states.
type backlog struct {
	// pending holds the tasks that wait for a worker. Those of one queue are in the queue's order.
	pending []taskKey

	// active holds the tasks that a worker has taken.
	active []taskKey

	// retry holds the tasks that wait for another attempt.
	retry []taskKey

	// scheduled holds the tasks that wait for their first attempt.
	scheduled []taskKey

	// due holds the Unix time at which each scheduled task is due.
	due map[taskKey]float64
}

// backlog returns the tasks for the process c in all queues that the service reads.
func (c *client) backlog() (backlog, error) {
	b := backlog{due: map[taskKey]float64{}}
	for _, q := range c.tasks.consumed {
		replies, err := c.doUnrecorded(q.db,
			[]string{"LRANGE", q.key("pending"), "0", "-1"}, []string{"LRANGE", q.key("active"), "0", "-1"},
			[]string{"ZRANGE", q.key("retry"), "0", "-1"}, []string{"ZRANGE", q.key("scheduled"), "0", "-1", "WITHSCORES"})
		if err != nil {
			return b, err
		}
		add := func(list *[]taskKey, ids ...string) {
			for _, id := range ids {
				if at := (taskKey{q, id}); c.tasks.byKey[at].isFor(c) {
					*list = append(*list, at)
				}
			}
		}
		slices.Reverse(replies[0].items) // A worker takes tasks from the end of the list.
		add(&b.pending, replies[0].texts()...)
		add(&b.active, replies[1].texts()...)
		add(&b.retry, replies[2].texts()...)
		for pairs := flatten(replies[3]); len(pairs) >= 2; pairs = pairs[2:] {
			add(&b.scheduled, pairs[0])
			b.due[taskKey{q, pairs[0]}], _ = strconv.ParseFloat(pairs[1], 64)
		}
	}
	return b, nil
}

// unfinishedTask says what the process must do for its active and pending tasks, as
// [client.Unacknowledged] does.
func (c *client) unfinishedTask() (string, error) {
	switch b, err := c.backlog(); {
	case err != nil:
		return "", err
	case len(b.active) > 0 && c.tasks.byKey[b.active[0]].isOrphan():
		return "recover the task of a crashed worker from the queue " + b.active[0].name, nil
	case len(b.active) > 0:
		return "finish its task", nil
	case len(b.pending) > 0:
		return "take its task from the queue " + b.pending[0].name, nil
	}
	return "", nil
}

// forwardNextTask makes one delayed task pending, as asynq does when the task is due, unless a task is
// pending or active. Retries take turns, because asynq draws their delays at random. A scheduled task
// takes its turn among them if its delay is as short as theirs, and otherwise comes after them.
func (c *client) forwardNextTask() error {
	b, err := c.backlog()
	byTimeAndTurn := func(x, y taskKey) int {
		return cmp.Or(cmp.Compare(b.due[x], b.due[y]), cmp.Compare(c.tasks.byKey[x].turn, c.tasks.byKey[y].turn))
	}
	if err != nil || len(b.pending) > 0 || len(b.active) > 0 || len(b.retry)+len(b.scheduled) == 0 {
		return err
	}
	candidates := b.retry
	if len(b.scheduled) > 0 {
		first := slices.MinFunc(b.scheduled, byTimeAndTurn)
		if len(b.retry) == 0 || c.tasks.byKey[first].mayPrecedeRetry {
			candidates = append(candidates, first)
		}
	}
	byTurn := func(x, y taskKey) int { return cmp.Compare(c.tasks.byKey[x].turn, c.tasks.byKey[y].turn) }
	return c.makePending(slices.MinFunc(candidates, byTurn))
}

// isDueWithin reports whether the given task is scheduled for less than the given time from now.
func (s *server) isDueWithin(at taskKey, within time.Duration) (bool, error) {
	score, err := s.doUnrecorded(at.db, []string{"ZSCORE", at.key("scheduled"), at.id})
	if err != nil || score[0].isNull() {
		return false, err
	}
	due, err := strconv.ParseFloat(score[0].text, 64)
	return due < float64(time.Now().Add(within).Unix()), err
}

// makePending puts a new or delayed task behind the pending tasks of its queue.
func (s *server) makePending(at taskKey) error {
	_, err := s.doUnrecorded(at.db,
		[]string{"ZREM", at.key("retry"), at.id}, []string{"ZREM", at.key("scheduled"), at.id},
		[]string{"HSET", at.hash(), "state", "pending", "pending_since", strconv.FormatInt(time.Now().UnixNano(), 10)},
		[]string{"LPUSH", at.key("pending"), at.id})
	s.wake()
	return err
}

// sendTask enqueues one of the test's tasks for the process c. If the queue still has a task with the
// same ID, the new task is stored under another ID, which its handler does not see.
func (c *client) sendTask(q queue, m taskMessage) error {
	at := taskKey{q, m.id}
	exists, err := c.doUnrecorded(q.db, []string{"EXISTS", at.hash()})
	if err != nil {
		return err
	}
	if exists[0].count() > 0 {
		at.id = fmt.Sprintf("%s (duplicate %d)", m.id, c.tasks.turns)
	}
	c.tasks.putLast(at, task{taskMessage: m, routing: routing{owner: c}})
	_, err = c.doUnrecorded(q.db, []string{"SADD", "asynq:queues", q.name}, []string{"HSET", at.hash(), "msg", m.encode()})
	if err != nil {
		return err
	}
	return c.makePending(at)
}

// endLeases lets the leases of the process's active tasks expire. A worker looks for such tasks as it
// starts, and retries or archives each.
func (c *client) endLeases() error {
	b, err := c.backlog()
	for _, at := range b.active {
		if t := c.tasks.byKey[at]; t.owner == c && err == nil {
			// As a Unix time, the turn is long ago. It also fixes the order of the recovery.
			_, err = c.doUnrecorded(at.db, []string{"ZADD", at.key("lease"), "XX", strconv.Itoa(t.turn), at.id})
		}
	}
	return err
}

// finishing is the script with which the proxy finishes a task that is pending, or is due by a given
// time, as a worker would.
const finishing = `
local hash, pending, scheduled, completed = unpack(KEYS)
local id, now, horizon, retention, lock = unpack(ARGV)
local due = tonumber(redis.call('ZSCORE', scheduled, id) or now)
if due > tonumber(horizon) or redis.call('LREM', pending, 0, id) + redis.call('ZREM', scheduled, id) == 0 then
	return
end
if lock ~= '' and redis.call('GET', lock) == id then
	redis.call('DEL', lock)
end
if retention == '0' then
	redis.call('DEL', hash)
else
	redis.call('ZADD', completed, due + retention, id)
	redis.call('HSET', hash, 'state', 'completed')
end`

// finishElsewhere stands in for the worker of another service. It finishes the given task if no worker
// of this service is going to, and if the task is due within the given time.
func (s *server) finishElsewhere(at taskKey, now time.Time, within time.Duration) error {
	t, exists := s.tasks.byKey[at]
	if !exists || !t.isStopped && slices.Contains(s.tasks.consumed, at.queue) {
		return nil
	}
	_, err := s.doUnrecorded(at.db, []string{
		"EVAL", finishing, "4", at.hash(), at.key("pending"), at.key("scheduled"), at.key("completed"),
		at.id, unixTime(now), unixTime(now.Add(within)), strconv.FormatUint(t.retention, 10), t.uniqueKey,
	})
	return err
}

// finishRivals calls [server.finishElsewhere] for the tasks that could keep m from being enqueued,
// because of the options TaskID and Unique. A service cannot count on a slow worker to drop its
// duplicates. Other tasks stay, since a worker of this service may yet start to read their queue.
func (s *server) finishRivals(q queue, m taskMessage) error {
	for at, t := range s.tasks.byKey {
		if at.queue == q && (at.id == m.id || m.uniqueKey != "" && t.uniqueKey == m.uniqueKey) {
			if err := s.finishElsewhere(at, time.Now(), 0); err != nil {
				return err
			}
		}
	}
	return nil
}

// expiring is the script that removes a completed task and a task's lock, if they would expire soon.
const expiring = `
local hash, completed = unpack(KEYS)
local id, horizon, within, lock = unpack(ARGV)
local expiry = redis.call('ZSCORE', completed, id)
if expiry and tonumber(expiry) <= tonumber(horizon) then
	redis.call('ZREM', completed, id)
	redis.call('DEL', hash)
end
if lock ~= '' and redis.call('TTL', lock) <= tonumber(within) then
	redis.call('DEL', lock)
end`

// expireTasks removes the completed tasks and the locks of unique tasks that would expire within the
// given time.
func (s *server) expireTasks(now time.Time, within time.Duration) error {
	for at, t := range s.tasks.byKey {
		if err := s.finishElsewhere(at, now, within); err != nil {
			return err
		}
		_, err := s.doUnrecorded(at.db, []string{
			"EVAL", expiring, "2", at.hash(), at.key("completed"),
			at.id, unixTime(now.Add(within)), strconv.Itoa(int(within.Seconds())), t.uniqueKey,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// unixTime formats t as asynq stores times in sorted sets.
func unixTime(t time.Time) string { return strconv.FormatInt(t.Unix(), 10) }

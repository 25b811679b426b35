package redistest

import (
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

// The real asynq is tested in the module test/delivery. These scripts take the same keys and arguments.
const (
	addScript = `if redis.call('HSETNX', KEYS[1], 'msg', ARGV[1]) == 0 then return 0 end
		redis.call('LPUSH', KEYS[2], ARGV[2]) return 1`
	takeScript = `local id = redis.call('RPOPLPUSH', KEYS[1], KEYS[2])
		return id and redis.call('HGET', ARGV[1] .. id, 'msg')`
	scheduleScript = `redis.call('HSET', KEYS[1], 'msg', ARGV[1]) return redis.call('ZADD', KEYS[2], ARGV[3], ARGV[2])`
	doneScript     = `redis.call('LREM', KEYS[1], 0, ARGV[1]) return redis.call('DEL', KEYS[2])`
)

func init() {
	for script, does := range map[string]purpose{addScript: enqueues, scheduleScript: enqueues, takeScript: dequeues, doneScript: completes} {
		asynqScripts[cmd{verb: "EVAL", words: []string{"EVAL", script}}.checksum()] = asynqScript{does: does}
	}
}

var jobs = queue{0, "jobs"}

func job(id string) taskMessage { return taskMessage{typeName: "paint", id: id, queueName: jobs.name} }

func adding(id string) []string {
	return []string{"EVAL", addScript, "2", taskKey{jobs, id}.hash(), jobs.key("pending"), job(id).encode(), id}
}

// take polls the queue, and returns the ID that the task's handler would see, or "".
func (p *process) take() string {
	p.t.Helper()
	reply, err := p.conn.do("EVAL", takeScript, "2", jobs.key("pending"), jobs.key("active"), jobs.key("t:"))
	if err != nil {
		p.t.Fatal(err)
	}
	m, _ := parseTaskMessage(reply.text)
	return m.id
}

// expectReply sends one command, whose words may have spaces.
func (p *process) expectReply(want string, words ...string) {
	p.t.Helper()
	if reply, err := p.conn.ask(words...); err != nil || show([]value{reply}, "") != want {
		p.t.Errorf("%q gets %v, %v, want %s", words, reply, err, want)
	}
}

func (p *process) expectUnacknowledged(want string) {
	p.t.Helper()
	if got, err := p.client().Unacknowledged(); err != nil || got != want {
		p.t.Errorf("the process must %q, %v, want %q", got, err, want)
	}
}

func TestProxyOfTasks(t *testing.T) {
	needServer(t)
	if err := optest.TestProxy(backend, probe([][]string{adding("1")}, "LLEN "+jobs.key("pending"))); err != nil {
		t.Error(err)
	}
}

func TestReplicasShareTasks(t *testing.T) {
	s := newServer(t)
	a, b := newProcess(t, s, nil), newProcess(t, s, nil)
	a.client().worker.isImpatient, b.client().worker.isImpatient = true, true
	if delivery := a.client().taskDelivery(job("1")); a.client().IsBroker() {
		t.Error("a server that nobody has used is a broker")
	} else if missing, _ := delivery.Try(""); missing != "read asynq's queue jobs" {
		t.Errorf("a task is sent to a process that must %q", missing)
	}
	if got := a.take() + b.take(); got != "" {
		t.Errorf("an empty queue has the task %s", got)
	}
	a.client().taskDelivery(job("1")).Try("")
	if got := b.take(); got != "" {
		t.Errorf("the other replica takes the task %s", got)
	}
	b.client().taskDelivery(job("1")).Try("")
	b.expectUnacknowledged("take its task from the queue jobs")
	if got := b.take() + a.take(); got != "11" {
		t.Errorf("the replicas see the IDs %s, want 1 twice", got)
	}
	b.expectReply("1", "EVAL", doneScript, "2", jobs.key("active"), jobs.key("t:1"), "1")
	b.expectUnacknowledged("")
	a.expectUnacknowledged("finish its task")
	a.client().Leave()
	b.expectUnacknowledged("recover the task of a crashed worker from the queue jobs")
	expectRows(t, s, "")
}

// A handler schedules a task and then fails. A task with a short delay runs before the handler's retry.
func TestScheduledTaskAndRetry(t *testing.T) {
	for delay, want := range map[time.Duration]string{5 * time.Second: "later", time.Hour: "failed"} {
		p := newProcess(t, newServer(t), nil)
		c := p.client()
		c.worker.isImpatient = true
		p.take()
		due := unixTime(time.Now().Add(delay))
		p.expectReply("1", "EVAL", scheduleScript, "2", jobs.key("t:later"), jobs.key("scheduled"), job("later").encode(), "later", due)
		c.tasks.putLast(taskKey{jobs, "failed"}, task{taskMessage: job("failed")})
		_, err := c.doUnrecorded(0, []string{"HSET", jobs.key("t:failed"), "msg", job("failed").encode()}, []string{"ZADD", jobs.key("retry"), due, "failed"})
		if err := errors.Join(err, c.SkipDelay()); err != nil {
			t.Fatal(err)
		}
		if got := p.take(); got != want {
			t.Errorf("with a delay of %v, the worker takes %q, want %q", delay, got, want)
		}
	}
}

func TestConflicts(t *testing.T) {
	s := newServer(t)
	p := newProcess(t, s, nil)
	p.expectReply("1", adding("1")...)
	p.expectReply("1", adding("1")...) // Another service has finished the first task.
	p.expectUnacknowledged("")
	if got := p.take(); got != "1" {
		t.Errorf("the worker takes %q", got)
	}
	p.expectReply("0", adding("1")...)
	outcomes := p.each(func(o op.Operation, r op.Response) string { return fmt.Sprint(o.Name, " ", r.Outcome == op.Stored) })
	if want := "publish paint true, publish paint true, publish paint false"; outcomes != want {
		t.Errorf("got %s, want %s", outcomes, want)
	}
}

func TestTaskMessages(t *testing.T) {
	sent := Task{Type: "paint", Body: "\xff", Headers: map[string]string{"a": "1", "b": ""}}
	m, err := sent.message()
	if err != nil || m.maxRetry != 25 || m.timeout != 1800 || m.queueName != "default" {
		t.Errorf("the defaults are %+v, %v", m, err)
	}
	if got, err := parseTaskMessage(m.encode()); err != nil || !reflect.DeepEqual(got, m) {
		t.Errorf("%+v comes back as %+v, %v", m, got, err)
	}
	sent.Body, sent.MaxRetry = "other", NoRetry
	if other, _ := sent.message(); other.id == m.id || other.maxRetry != 0 {
		t.Errorf("another task without retries is %+v", other)
	}
	for _, wrong := range []Task{{}, {Type: "paint", Timeout: 30}, {Type: "paint", Retention: -time.Hour}} {
		if _, err := wrong.message(); err == nil {
			t.Errorf("%+v is accepted", wrong)
		}
	}
	for _, wrong := range []string{"\x0a", "\x0a\x05ab", "\x0d\x00", "\x7a\x01\x0a"} {
		if _, err := parseTaskMessage(wrong); err == nil {
			t.Errorf("%q is accepted", wrong)
		}
	}
	for id, isKept := range map[string]bool{"order-1": true, m.id: true, "3f2b8c1e-9d4a-4e6b-8a7c-0123456789ab": false} {
		if got := job(id).published(); (got.ID == id) != isKept || got.Headers["(queue)"] != "jobs" {
			t.Errorf("the task %s is published as %+v", id, got)
		}
	}
}

func TestKeysOfAsynq(t *testing.T) {
	s := newServer(t)
	p := newProcess(t, s, nil)
	p.expect("SET asynq:mine 1; GET cache", "OK; nil")
	if p.client().IsBroker() {
		t.Error("a cache is a broker")
	}
	p.expect("SADD asynq:queues jobs; PUBLISH asynq:cancel 1; SET other 2", "1; 1; OK")
	if !p.client().IsBroker() {
		t.Error("asynq's server is no broker")
	}
	if got, _ := s.Rows(); len(got) != 2 || strings.Contains(fmt.Sprint(got), "jobs") {
		t.Errorf("the final state is %v, want the keys asynq:mine and other", got)
	}
}

func TestMissedTask(t *testing.T) {
	p := newProcess(t, newServer(t), nil)
	p.expectReply("1", adding("1")...)
	p.take()
	p.link.Interrupt(0)
	for range 2 { // The link rejects the first new connection.
		var err error
		p.conn, err = dial("tcp", p.link.Addr())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(p.conn.close)
	}
	if got := p.take(); got != "1" {
		t.Errorf("the next poll finds %q, want the task of the closed connection", got)
	}
}

package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"cloud.google.com/go/pubsub/v2/pstest"
	"github.com/jackc/pgx/v5"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/twmb/franz-go/pkg/kfake"
)

// The payloads. The database fails only for the victim, so that a cumulative
// acknowledgement of the message after it shows. A broker fails for all of them.
const (
	marker   = "parcel-"
	victim   = marker + "2"
	sentinel = marker + "last"
)

var messages = []string{marker + "1", victim, marker + "3"}

const (
	tick      = 100 * time.Millisecond
	timeout   = 2 * time.Minute // only a failing test waits this long
	maxStarts = 20
)

// A source is the place from which a program takes its messages. Only send is required.
type source struct {
	send func(ids ...string)
	// listening reports whether the program has subscribed, if it misses what is sent earlier.
	listening func() bool
	// forget does what the broker's timeouts would do after the program has ended.
	forget func()
	// hurry makes due what waits for a retry, and sends dead letters again.
	hurry func()
	// owes reports whether a message is still to be delivered or acknowledged. A source
	// that redelivers in order needs none, since the sentinel comes last.
	owes func() bool
}

// A sink is the place to which a program takes its messages. It starts with the fault in place.
type sink struct {
	struck  func() bool
	repair  func()
	arrived func() []string
}

// A run is one execution of a row under one fault.
type run struct {
	*testing.T
	ctx    context.Context
	shared sharedServers
	row    row
	fault  fault
	// topic names the input, and the consumer or its group. The output is topic+"-out".
	topic    string
	cleanups []func()
	source   source

	// What the places have set up.
	broker   string // for the program
	database string // for the program
	conn     *pgx.Conn
	cluster  *kfake.Cluster
	nats     *server.Server
	pubsub   *pstest.Server
	stdin    func() string

	process *exec.Cmd
	exited  chan struct{}
	log     bytes.Buffer // of the processes; read it only while none runs
}

// try runs a row, and returns the messages that it has lost and its output.
//
// The fault lasts until it has struck, and then until the program ends or patience runs out.
// The program is killed, the fault removed, and the program started again. A message is lost
// if it is still missing when a later one has arrived and the source holds nothing more.
func try(t *testing.T, shared sharedServers, row row, f fault, patience time.Duration) (lost []string, log string) {
	r := &run{T: t, ctx: t.Context(), shared: shared, row: row, fault: f, topic: strings.Replace(row.name(), ".", "-", 1)}
	defer r.close()

	r.source = r.openSource()
	if r.source.listening == nil {
		r.source.send(messages...)
	}
	sink := r.openSink()
	r.start()
	if r.source.listening != nil {
		r.await("the subscription", r.source.listening)
		r.source.send(messages...)
	}
	r.await("the fault", sink.struck)
	select {
	case <-r.exited:
	case <-time.After(patience):
	}
	r.stop()
	sink.repair()

	// A broker may hand a redelivery to another goroutine than the sentinel, so the run lingers.
	// It can afford to be generous where no loss is expected.
	linger := patience
	if row.loses == never {
		linger = timeout / 4
	}
	var sent, drained time.Time
	r.await("the sentinel", func() bool {
		if r.source.hurry != nil {
			r.source.hurry()
		}
		arrived := sink.arrived()
		lost = slices.DeleteFunc(slices.Clone(messages), func(id string) bool { return slices.Contains(arrived, id) })
		switch {
		case len(lost) == 0:
			return true
		case !slices.Contains(arrived, sentinel):
			// A lossy program may lose a sentinel too.
			if time.Since(sent) > 5*time.Second && (r.source.listening == nil || r.source.listening()) {
				r.source.send(sentinel)
				sent = time.Now()
			}
			return false
		case drained.IsZero():
			if r.source.owes == nil || !r.source.owes() {
				drained = time.Now()
			}
			return false
		}
		return time.Since(drained) > linger
	})
	r.stop()
	return lost, r.log.String()
}

func (r *run) openSource() source {
	switch r.row.from {
	case outbox:
		return r.outboxSource()
	case requests:
		return r.requestSource()
	case kafkaTopic, kafkaShare:
		return r.kafkaSource()
	case natsSubject:
		return r.subjectSource()
	case natsStream, natsTail:
		return r.jetStreamSource()
	case amqpQueue, amqpGuarded, amqpCQRS:
		return r.amqpSource()
	case redisStream, redisList, redisChannel:
		return r.redisSource()
	case asynqQueue:
		return r.asynqSource()
	case riverQueue:
		return r.riverSource()
	case sqsQueue:
		return r.sqsSource()
	case pubsubTopic:
		return r.pubsubSource()
	}
	panic(fmt.Sprint("no source for place ", r.row.from))
}

func (r *run) openSink() sink {
	switch r.row.to {
	case table:
		return r.tableSink("parcels", "id")
	case riverQueue:
		r.migrateRiver()
		return r.tableSink("river_job", "args->>'ID'")
	case kafkaTopic, kafkaCommit:
		return r.kafkaSink()
	case natsStream:
		return r.jetStreamSink()
	case amqpQueue:
		return r.amqpSink()
	case redisStream, redisList, asynqQueue:
		return r.redisSink()
	case sqsQueue:
		return r.sqsSink()
	case pubsubTopic:
		return r.pubsubSink()
	}
	panic(fmt.Sprint("no sink for place ", r.row.to))
}

// await polls until done. Meanwhile it keeps the program running, as a supervisor would.
func (r *run) await(what string, done func() bool) {
	starts := 0
	for end := time.Now().Add(timeout); ; time.Sleep(tick) {
		// The program may achieve it just before it ends, so the end is noted first.
		ended := r.ended()
		if done() {
			return
		}
		if time.Now().After(end) || starts > maxStarts {
			r.stop()
			r.Fatalf("gave up waiting for %s\n%s", what, &r.log)
		}
		if ended {
			if r.process != nil {
				r.stop()
				time.Sleep(5 * tick)
			}
			r.start()
			starts++
		}
	}
}

func (r *run) ended() bool {
	select {
	case <-r.exited:
		return true
	default:
		return false
	}
}

// start starts the program. Its environment holds no credentials and no other addresses.
func (r *run) start() {
	self, err := os.Executable()
	r.check(err)
	cmd := exec.Command(self, r.row.name())
	cmd.Env = []string{asProgram + "=1", "BROKER=" + r.broker, "DATABASE_URL=" + r.database}
	cmd.Stdout, cmd.Stderr = &r.log, &r.log
	if r.stdin != nil {
		cmd.Stdin = strings.NewReader(r.stdin())
	}
	r.check(cmd.Start())
	exited := make(chan struct{})
	r.process, r.exited = cmd, exited
	go func() {
		_ = cmd.Wait() // it is killed, or its log says why it ended
		close(exited)
	}()
}

// stop kills the program, and makes the servers notice that it is gone.
func (r *run) stop() {
	if r.process == nil {
		return
	}
	r.kill()
	if r.conn != nil {
		r.endSessions()
	}
	if r.source.forget != nil {
		r.source.forget()
	}
}

func (r *run) kill() {
	if r.process != nil {
		_ = r.process.Process.Kill() // it may have ended
		<-r.exited
		r.process = nil
	}
}

// until waits for a server.
func (r *run) until(what string, done func() bool) {
	for end := time.Now().Add(timeout); !done(); time.Sleep(tick) {
		if time.Now().After(end) {
			r.Fatalf("timed out waiting until %s", what)
		}
	}
}

// later registers a function to call at the end of the run. A test may have several runs.
func (r *run) later(f func()) { r.cleanups = append(r.cleanups, f) }

func (r *run) close() {
	for _, f := range r.cleanups {
		defer f()
	}
	r.kill()
}

func (r *run) check(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// checked is check for a call whose other result is not needed.
func (r *run) checked(_ any, err error) {
	r.Helper()
	r.check(err)
}

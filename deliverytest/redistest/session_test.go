package redistest

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

func TestProxy(t *testing.T) {
	needServer(t)
	for _, commands := range []string{"RPUSH n 1", "MULTI; RPUSH n 1; EXEC", "EVAL redis.call('RPUSH','n',1) 0"} {
		if err := optest.TestProxy(backend, probe(commandsOf(commands), "LLEN n")); err != nil {
			t.Errorf("%s: %v", commands, err)
		}
	}
}

// probe returns the probe that sends the commands in write, and counts their effects with the command count.
func probe(write [][]string, count string) optest.Probe {
	last := func(addr string, commands [][]string) (value, error) {
		c, err := dial("tcp", addr)
		if err != nil {
			return value{}, err
		}
		defer c.close()
		replies, err := c.exchange(commands...)
		if err != nil {
			return value{}, err
		}
		reply := replies[len(replies)-1]
		if reply.isFailure() {
			err = errors.New(reply.text)
		}
		return reply, err
	}
	return optest.Probe{
		Write: func(_ op.Client, addr string) error {
			_, err := last(addr, write)
			return err
		},
		Count: func(_ op.Client, addr string) (int, error) {
			reply, err := last(addr, commandsOf(count))
			if err != nil {
				return 0, err
			}
			return strconv.Atoi(reply.text)
		},
		Supports: []op.Verdict{op.Down},
		Errors:   map[op.Verdict]string{op.Fail: op.InjectedFailure},
	}
}

func TestOperations(t *testing.T) {
	const sha = "930269f31393d0be681588b6ab08dccee7d6bb67" // the SHA-1 checksum of the script return(1)
	for _, c := range []struct{ name, commands, replies, operations string }{
		{"pipeline", "SET lock:1 a NX; set lock:1 b nx; GET lock:1; GET none", "OK; nil; a; nil", "SET lock:* writes 1, SET lock:* writes 0, GET lock:* 1, GET none 0"},
		{"poll", "LRANGE jobs 0 9; LPOP jobs; LLEN jobs; RPUSH jobs a b; LRANGE jobs 0 9", "[]; nil; 0; 2; [a b]",
			"LRANGE jobs 0, LPOP jobs writes 0, LLEN jobs 0, RPUSH jobs writes 1, LRANGE jobs 2"},
		{"housekeeping", "AUTH me secret; PING; CLIENT SETNAME x; WATCH aa; UNWATCH; WAIT 1 0; UNSUBSCRIBE; CLUSTER SLOTS; NOVERB; CONFIG SET maxmemory 1; MULTI; PING; EXEC",
			"OK; PONG; OK; OK; OK; 1; [unsubscribe nil 0]; ERR; ERR; OK; OK; QUEUED; [PONG]", ""},
		{"transaction", "MULTI; INCR aa; INCR bb; EXEC; MULTI; GET bb; EXEC", "OK; QUEUED; QUEUED; [1 1]; OK; QUEUED; [1]", "EXEC aa writes 2, EXEC bb 1"},
		{"discarded", "MULTI; INCR aa; DISCARD; EXEC; GET aa", "OK; QUEUED; OK; ERR; nil", "GET aa 0"},
		{"aborted", "MULTI; INCR aa; INCR; EXEC; GET aa", "OK; QUEUED; ERR; EXECABORT; nil", "EXEC aa writes 0, GET aa 0"},
		{"watch outlasts a write", "WATCH aa; INCR aa; MULTI; INCR bb; EXEC", "OK; 1; OK; QUEUED; nil", "INCR aa writes 1, EXEC bb writes 0"},
		{"errors", "SET aa; SET aa x; LPUSH aa 1; PUBLISH aa", "ERR; OK; WRONGTYPE; ERR", "SET writes 0, SET aa writes 1, LPUSH aa writes 0"},
		{"script", "EVALSHA " + sha + " 1 job:1; EVAL return(1) 1 job:1; EVALSHA " + sha + " 1 job:2", "NOSCRIPT; 1; 1", "EVAL job:* writes 0, EVAL job:* writes 0"},
		{"databases", "SELECT 100; INCR aa; MULTI; SELECT 2; INCR aa; EXEC; GET aa; SELECT x; GET aa", "OK; 1; OK; QUEUED; QUEUED; [OK 1]; 1; ERR; 1",
			"INCR aa@100 writes 1, EXEC aa@2 writes 1, GET aa@2 1, GET aa@2 1"},
		{"no such database", "SELECT 1; MULTI; INCR aa; SELECT 2; SELECT x; SELECT 1024; SELECT -1; SELECT 03; INCR aa; EXEC; INCR aa; SELECT 2; GET aa",
			"OK; OK; QUEUED; QUEUED; QUEUED; QUEUED; QUEUED; QUEUED; QUEUED; [1 OK ERR ERR ERR ERR 1]; 2; OK; 2", "EXEC aa@1 writes 2, INCR aa@2 writes 1, GET aa@2 1"},
		{"publish", "PUBLISH news x", "1", "publish news 0"},
		{"unknown verb", "EVALUATE aa; PING", "ERR; PONG", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := newProcess(t, newServer(t), nil)
			p.expect(c.commands, c.replies)
			if p.each(nameAndRows) != c.operations {
				t.Errorf("the operations are %s\nwant %s", p.each(nameAndRows), c.operations)
			}
		})
	}
}

func TestTextsHaveNoValues(t *testing.T) {
	p := newProcess(t, newServer(t), nil)
	if hello := p.send("HELLO 3 AUTH me secret SETNAME x"); hello != "" {
		t.Errorf("HELLO gets %s", hello)
	}
	p.send("SET token:1 secret EX 9 NX; MULTI; AUTH secret; HSET user:1 password secret; EXEC; EVAL return(1) 1 job:1 secret")
	got := p.each(func(o op.Operation, _ op.Response) string { return o.Text + " | " + o.Shape })
	if want := "SET token:1 NX | SET token:* NX, MULTI; HSET user:1; EXEC | HSET user:*; EXEC, EVAL 930269f job:1 | EVAL 930269f job:*"; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestFailureKeepsTheConnection(t *testing.T) {
	p := newProcess(t, newServer(t), func(o op.Operation) op.Verdict {
		if o.Name.Target == "bad" {
			return op.Fail
		}
		return op.Pass
	})
	p.expect("INCR aa; INCR bad; INCR aa; MULTI; INCR bad; INCR aa; EXEC; MGET aa bad", "1; ERR; 2; OK; QUEUED; QUEUED; EXECABORT; [2 nil]")
}

func TestOutageEndsTheConnection(t *testing.T) {
	s := newServer(t)
	p := newProcess(t, s, func(op.Operation) op.Verdict { return op.Down })
	if reply, err := p.conn.ask("INCR", "n"); err == nil {
		t.Errorf("got the reply %v", reply)
	}
	expectRows(t, s, "")
}

func TestClientThatHasGone(t *testing.T) {
	for delay, want := range map[time.Duration]string{0: `redis:aa {"key":"aa","value":1}`, shortestTimeout + 200*time.Millisecond: ""} {
		s := newServer(t)
		asked := make(chan bool)
		p := newProcess(t, s, func(op.Operation) op.Verdict {
			close(asked)
			time.Sleep(delay)
			return op.Pass
		})
		if err := p.conn.send([]string{"INCR", "aa"}); err != nil {
			t.Fatal(err)
		}
		p.conn.close()
		<-asked
		p.link.Wait()
		expectRows(t, s, want)
	}
}

func TestForbidden(t *testing.T) {
	p := newProcess(t, newServer(t), nil)
	// The arguments of these commands are invalid or harmless, in case the proxy wrongly forwards a
	// command.
	for _, words := range commandsOf("shutdown x; REPLICAOF NO ONE; MIGRATE; CONFIG SET dir .; MODULE LIST; DEBUG HELP; CLIENT REPLY ON; CLIENT KILL ID 0; ACL WHOAMI; SAVE x; MONITOR x") {
		if reply, err := p.conn.ask(words...); err != nil || !reply.isFailure() || !strings.Contains(reply.text, "is not allowed") {
			t.Errorf("%s gets %q, %v", words, reply.text, err)
		}
	}
	reply, err := p.conn.ask("EVAL", "return redis.call('MIGRATE')", "0")
	if err != nil || !strings.Contains(strings.ToLower(reply.text), "unknown") {
		t.Errorf("MIGRATE in a script gets %q, %v", reply.text, err)
	}
}

func TestUnsupported(t *testing.T) {
	s := newServer(t)
	for command, want := range map[string]string{
		"blpop jobs 0":                     "with BLPOP, which is not supported. Redis is supported as a broker only for asynq",
		"XREADGROUP GROUP g c STREAMS s >": "redistest.Streams(p)", "SUBSCRIBE news": "with SUBSCRIBE, which",
		"EVALSHA 074af2c5a4623800684c1b0e4e328c2500f06815 1 asynq:{default}:t:1": "groups of tasks",
		"EVALSHA 2fb646810e3433bbe85fba1a6b407eb3eced7b63 1 asynq:{default}:t:1": "only DeleteTask",
		"EVAL return(1) 1 asynq:{default}:t:1":                                   "versions of asynq are 0.24.0 to", "SENTINEL masters": "as a Sentinel",
	} {
		p := newProcess(t, s, nil)
		p.expect(command, "ERR")
		p.mu.Lock()
		if len(p.refusals) != 1 || !strings.Contains(p.refusals[0], want) {
			t.Errorf("%s ends the run with %q", command, p.refusals)
		}
		p.mu.Unlock()
	}
}

func TestLocks(t *testing.T) {
	s := newServer(t)
	for commands, want := range map[string]string{
		"SET lock:1 a NX EX 9; GET aa; DEL lock:1":                    "lock:* false,  false, lock:* true",
		"SETNX lock:2 a; EXPIRE lock:2 9; MULTI; UNLINK lock:2; EXEC": "lock:* false,  false, lock:* true",
		"SETNX lock:3 a; DEL lock:3":                                  "lock:* false,  false",
		"SET lock:4 NX EX 9; DEL lock:4":                              " false,  false",
		"SET lock:5 a NX EX 9; WATCH lock:5; MULTI; DEL lock:5; EXEC": "lock:* false,  false",
	} {
		p := newProcess(t, s, nil)
		p.send(commands)
		if got := p.each(func(o op.Operation, _ op.Response) string { return fmt.Sprint(o.Lock, " ", o.Unlocks) }); got != want {
			t.Errorf("%s gives %q, want %q", commands, got, want)
		}
	}

	a := newProcess(t, s, nil)
	b := newProcess(t, s, nil)
	b.expect("SET lock:7 b NX EX 9", "OK")
	a.expect("SET lock:6 a NX EX 9; MULTI; SETNX lock:7 a; EXPIRE lock:7 9; EXEC; SETNX seen:6 a", "OK; OK; QUEUED; QUEUED; [0 1]; 1")
	if err := a.client().Release("lock:*"); err != nil {
		t.Fatal(err)
	}
	b.expect("MGET lock:6 lock:7 seen:6", "[nil b a]")
	expectRows(t, s, `redis:lock:* {"(expires)":true,"key":"lock:7","value":"b"}; redis:seen:* {"key":"seen:6","value":"a"}`)
}

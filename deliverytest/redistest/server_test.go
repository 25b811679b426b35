package redistest

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

func rowsOf(t *testing.T, s op.Store) string {
	t.Helper()
	tables, err := s.Rows()
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for name, rows := range tables {
		lines = append(lines, name+" "+strings.Join(rows, " "))
	}
	slices.Sort(lines)
	return strings.Join(lines, "; ")
}

func expectRows(t *testing.T, s op.Store, want string) {
	t.Helper()
	if got := rowsOf(t, s); got != want {
		t.Errorf("the rows are %s\nwant %s", got, want)
	}
}

func TestRows(t *testing.T) {
	s := newServer(t)
	for commands, want := range map[string]string{
		"SET user:2 007; SET user:1 12 EX 9":          `redis:user:* {"(expires)":true,"key":"user:1","value":12} {"key":"user:2","value":"007"}`,
		"SET aa \xff\x01":                             `redis:aa {"key":"aa","value":"\\xff01"}`,
		"HSET aa y 1 x b":                             `redis:aa {"key":"aa","value":{"x":"b","y":1}}`,
		"SADD aa c a b":                               `redis:aa {"key":"aa","value":["a","b","c"]}`,
		"RPUSH aa c a b":                              `redis:aa {"key":"aa","value":["c","a","b"]}`,
		"ZADD aa 0.1 x inf y":                         `redis:aa {"key":"aa","value":{"x":0.1,"y":"inf"}}`,
		"XADD aa * f 1; XADD aa * f 2":                `redis:aa {"key":"aa","value":[{"f":1},{"f":2}]}`,
		"SET aa 1; RENAME aa bb; MOVE bb 3":           `redis:bb@3 {"key":"bb","value":1}`,
		"SET aa 1 EX 9; PERSIST aa":                   `redis:aa {"key":"aa","value":1}`,
		"WATCH bb; SET aa 1; SET bb 1; DEL bb":        `redis:aa {"key":"aa","value":1}`,
		"EVAL redis.call('SET','hidden',1) 0":         `redis:hidden {"key":"hidden","value":1}`,
		"MULTI; PUBLISH news:1 x; EXEC; PUBLISH aa y": `redis:published:news:* {"channel":"news:1","value":"x"}`,
		"SET aa 1; SELECT 1; SET aa 2; FLUSHDB":       `redis:aa {"key":"aa","value":1}`,
		"RPUSH aa 1; LPOP aa":                         "",
		"SET aa 1 EX 9; EXPIRE aa 0":                  "",
	} {
		p := newProcess(t, s, nil)
		p.send(commands)
		if got := rowsOf(t, s); got != want {
			t.Errorf("%s gives %s\nwant %s", commands, got, want)
		}
		p.send("FLUSHALL")
		clear(s.published)
	}
}

func TestCountingChangesNoRow(t *testing.T) {
	s := newServer(t)
	p := newProcess(t, s, nil)
	p.send("PFADD aa x; PFADD aa y")
	want := rowsOf(t, s)
	p.send("DEL aa; PFADD aa x; PFCOUNT aa; PFADD aa y")
	expectRows(t, s, want)
}

func TestExpiredKeyStays(t *testing.T) {
	s := newServer(t)
	p := newProcess(t, s, nil)
	p.send("SET aa 1 PX 1; SET bb 1 PX 1; SET cc 1 PX 1")
	time.Sleep(5 * time.Millisecond)
	p.expect("GET aa; EXPIRE aa 9; DEL bb; SET cc 2 NX", "nil; 0; 0; OK")
	expectRows(t, s, `redis:aa {"(expires)":true,"key":"aa","value":1}; redis:cc {"key":"cc","value":2}`)
}

// TestKeyThatExpiresWithinItsRequest checks that the final state has a key that expires before its
// own transaction ends. A slow script provokes the expiry, but on a busy machine any command may
// take that long.
func TestKeyThatExpiresWithinItsRequest(t *testing.T) {
	for _, protocol := range []string{"2", "3"} {
		s := newServer(t)
		p := newProcess(t, s, nil)
		p.send("HELLO " + protocol + "; SELECT 1; MULTI; SET aa 1 PX 2; ZADD bb 1.5 x 2 y; SELECT 2; EVAL string.rep(1,1e7) 0; EXEC")
		expectRows(t, s, `redis:aa@1 {"(expires)":true,"key":"aa","value":1}; redis:bb@1 {"key":"bb","value":{"x":1.5,"y":2}}`)
		p.expect("SET cc 1; SELECT 2; EXISTS cc", "OK; OK; 1")
	}
}

// TestKeyThatExpiresWhileItIsRead deletes a key between each two of the commands that read the key.
// A server whose clock keeps running during a transaction may let a key expire at any of these
// points.
func TestKeyThatExpiresWhileItIsRead(t *testing.T) {
	s := newServer(t)
	keys := []key{{name: "aa"}}
	reads := reading(keys)
	for at := range len(reads) + 1 {
		replies, err := s.admin.exchange(slices.Concat(commandsOf("SET aa 1 EX 9"), reads[:at], commandsOf("DEL aa"), reads[at:])...)
		if err != nil {
			t.Fatal(err)
		}
		want := ""
		if at == len(reads) {
			want = `{"(expires)":true,"key":"aa","value":1}`
		}
		contents, err := contentsOf(keys, slices.Delete(replies[1:], at, at+1), time.Now())
		if got := contents[keys[0]].row; err != nil || got != want {
			t.Errorf("after %d reads, the row is %q, %v; want %q", at, got, err, want)
		}
	}
}

func TestShiftTimes(t *testing.T) {
	const keys = "SET aa 1 EX 60; SET bb 1 EX 600; SET day 1 EX 86400; SET ever 1; "
	s := newServer(t)
	for commands, want := range map[string]string{
		"PING":                          "[1 1 1 1]",
		"SETNX bb 2; GET aa":            "[1 nil 1 1]",
		"EVAL return(1) 2 aa bb":        "[nil nil 1 1]",
		"SETNX day 2; SETNX ever 2":     "[1 1 1 1]",
		"GET bb; GET aa":                "[nil 1 1 1]",
		"SETNX day 2; GET bb":           "[1 nil 1 1]",
		"SETNX aa 2; SET aa 1 KEEPTTL":  "[1 1 1 1]",
		"SETNX aa 2; GET aa; EXISTS bb": "[nil 1 1 1]",
	} {
		p := newProcess(t, s, nil)
		p.send(keys + commands)
		before := rowsOf(t, s)
		if err := s.ShiftTimes(25*time.Hour, nil); err != nil {
			t.Fatal(err)
		}
		if got := p.send("MGET aa bb day ever"); got != want {
			t.Errorf("after %s, it leaves %s, want %s", commands, got, want)
		}
		p.send("SET other 1; DEL other")
		expectRows(t, s, before)
	}
}

func TestShiftTimesTellsTrackingClients(t *testing.T) {
	s := newServer(t)
	p := newProcess(t, s, nil)
	p.send("HELLO 3; SET lock 1 EX 60; CLIENT TRACKING ON; GET lock")
	if err := s.ShiftTimes(time.Hour, nil); err != nil {
		t.Fatal(err)
	}
	if pushed, err := p.conn.next(); show([]value{pushed}, "") != "[invalidate [lock]]" {
		t.Errorf("got %v, %v", pushed, err)
	}
}

func TestSeedAndCopy(t *testing.T) {
	s := newServer(t)
	seed := func(p *process) {
		t.Helper()
		for _, words := range commandsOf("RPUSH list a; SET lock 1 EX 60; SET brief 1 PX 1; SELECT 2; INCR aa; INCR aa") {
			if err := p.client().seed(words); err != nil {
				t.Fatal(err)
			}
		}
	}
	const want = `redis:aa@2 {"key":"aa","value":2}; redis:brief {"(expires)":true,"key":"brief","value":1}; ` +
		`redis:list {"key":"list","value":["a"]}; redis:lock {"(expires)":true,"key":"lock","value":1}`
	first := newProcess(t, s, nil)
	seed(first)
	seed(newProcess(t, s, nil))
	expectRows(t, s, want)
	for _, words := range [][]string{nil, {"GET", "aa"}, {"LPUSH", "aa", "x"}, {"BLPOP", "aa", "0"}} {
		if first.client().seed(words) == nil {
			t.Errorf("%q is taken for a seed", words)
		}
	}
	if err := s.Freeze(); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		c, err := s.Copy()
		if err != nil {
			t.Fatal(err)
		}
		closeLater(t, c)
		p := newProcess(t, c, nil)
		seed(p)
		expectRows(t, c, want)
		p.expect("RPUSH list b; PERSIST lock; PERSIST list; SELECT 2; INCR aa", "2; 1; 0; OK; 3")
	}
}

func TestCloseLeavesNothing(t *testing.T) {
	defer func(usual bool) { hasUnixSockets = usual }(hasUnixSockets)
	for _, hasUnixSockets = range []bool{hasUnixSockets, false} {
		s := newServer(t)
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(s.daemon.Dir()); err == nil {
			t.Errorf("%s is left", s.daemon.Dir())
		}
		if c, err := s.daemon.dial(); err == nil {
			c.close()
			t.Errorf("%s is still open", s.daemon.address)
		}
	}
}

func TestProgramThatIsNoServer(t *testing.T) {
	other, err := exec.LookPath("false")
	if err != nil {
		t.Skip(err)
	}
	t.Setenv(variable, other)
	if _, err := open(); err == nil || !strings.Contains(err.Error(), "it ends with exit status 1\nInstall") {
		t.Errorf("got %v", err)
	}
}

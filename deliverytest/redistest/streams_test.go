package redistest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

// newReplicas returns two processes that read the stream s in the group g.
func newReplicas(t *testing.T) (s *server, a, b *process) {
	s = newServer(t)
	s.useStreams()
	a, b = newProcess(t, s, nil), newProcess(t, s, nil)
	a.expect("XREADGROUP GROUP g a STREAMS s >; XGROUP CREATE s g $ MKSTREAM; XREADGROUP GROUP g a BLOCK 1 STREAMS s >", "NOGROUP; OK; nil")
	b.expect("XREADGROUP GROUP g b STREAMS s 0", "[[s []]]")
	return s, a, b
}

// deliver sends the process an entry with the field n, and returns the ID that the process must see.
func (p *process) deliver(n string) string {
	p.t.Helper()
	c := p.client()
	if missing, err := c.entryDelivery(Entry{"s", map[string]string{"n": n}}).Try(""); missing != "" || err != nil {
		p.t.Fatal(missing, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	sent := c.streams[key{0, "s"}].sent
	return sent[len(sent)-1].shownID
}

func TestProxyOfStreams(t *testing.T) {
	needServer(t)
	withStreams := &op.Backend{Open: func() (op.Server, error) {
		s, err := start()
		if err == nil {
			s.useStreams()
		}
		return s, err
	}}
	for _, commands := range []string{"XADD s * n 1", "MULTI; XADD s * n 1; XACK in g 1-1; EXEC"} {
		if err := optest.TestProxy(withStreams, probe(commandsOf(commands), "XLEN s")); err != nil {
			t.Errorf("%s: %v", commands, err)
		}
	}
}

func TestReplicasShareStream(t *testing.T) {
	s, a, b := newReplicas(t)
	id, other := a.deliver("1"), b.deliver("2")
	if duplicate := b.deliver("1"); duplicate != id {
		t.Errorf("the duplicate of %s has the ID %s", id, duplicate)
	}
	b.expect("XREADGROUP GROUP g a COUNT 1 STREAMS s >", "[[s [["+other+" [n 2]]]]]")
	a.expectUnacknowledged("read its entry from the stream s")
	first := "[[s [[" + id + " [n 1]]]]]"
	a.expect("XREADGROUP GROUP g a STREAMS s >", first)
	b.expect("XACK s g "+other+"; XREADGROUP GROUP g a COUNT 1 STREAMS s 0; XREADGROUP GROUP g a STREAMS s >", "1; [[s []]]; "+first)
	b.expect("XREADGROUP GROUP g a COUNT 1 STREAMS s 0; XREADGROUP GROUP g a STREAMS s "+id, first+"; [[s []]]")
	b.expect("MULTI; XACK s g "+id+"; XDEL s "+id+"; EXEC", "OK; QUEUED; QUEUED; [1 1]")
	b.expectUnacknowledged("")
	a.expectUnacknowledged("acknowledge its pending entry of the stream s")

	a.deliver("1")
	a.expect("XREADGROUP GROUP g a STREAMS s >; XACK s g "+id+"; XREADGROUP GROUP g a NOACK STREAMS s >", "nil; 1; "+first)
	a.expectUnacknowledged("")
	expectRows(t, s, "")
}

func TestPendingEntries(t *testing.T) {
	s, a, b := newReplicas(t)
	id := a.deliver("1")
	a.send("XREADGROUP GROUP g a STREAMS s >")
	claim := "XCLAIM s g b 600000 " + id
	b.client().Expire()
	a.expect("XCLAIM s g a 600000 "+id, "[]")
	a.client().Expire()
	b.expect(claim, "[]") // The entry is old only for the running process that has it.
	a.expect("XCLAIM s g a 600000 "+id+" JUSTID", "["+id+"]")
	a.client().Leave()
	b.expect("XREADGROUP GROUP g b STREAMS s >", "nil")
	b.expectUnacknowledged("claim or reread the entry that a stopped consumer has left pending in the stream s")
	b.expect(claim, "[]") // The restart has been quick.
	b.client().Expire()
	if got := b.send("XPENDING s g - + 9"); !regexp.MustCompile(`^\[\[` + id + ` a \d{7} 1\]\]$`).MatchString(got) {
		t.Errorf("the pending entries are %s, want one of a, an hour old, and delivered once", got)
	}
	if got := b.send("XINFO CONSUMERS s g"); !regexp.MustCompile(`name a pending 1 idle \d{7}\b.*name b pending 0 idle \d{1,5}\b`).MatchString(got) {
		t.Errorf("the consumers are %s, want only a to be idle for an hour", got)
	}
	if !strings.Contains(s.WhyStuck(), "XAUTOCLAIM") {
		t.Errorf("the hint is %q", s.WhyStuck())
	}
	b.expect(claim+"; "+claim, "[["+id+" [n 1]]]; []")
	b.expectUnacknowledged("acknowledge its pending entry of the stream s")
	b.client().Expire()
	b.expect(claim+" JUSTID; XACK s g "+id, "["+id+"]; 1")
	b.expectUnacknowledged("")
}

func TestBlockingRead(t *testing.T) {
	_, a, b := newReplicas(t)
	b.send("HELLO 3")
	if err := b.conn.send(strings.Fields("XREADGROUP GROUP g b BLOCK 0 STREAMS s >")); err != nil {
		t.Fatal(err)
	}
	a.send("XADD s * n 1")
	id := b.deliver("2")
	if reply, err := b.conn.next(); err != nil || reply.kind != mapping || show(reply.items, " ") != "s [["+id+" [n 2]]]" {
		t.Errorf("the read gets %v, %v", reply, err)
	}
	if got := fmt.Sprint(a.client().OwnTopics()); got != "[s]" {
		t.Errorf("the service consumes its own topics %s", got)
	}
}

// A stopper is a gate that lists each topic in StopAt.
type stopper struct{ op.Gate }

func (stopper) StopsAt(string) bool { return true }

func TestStoppedEntries(t *testing.T) {
	_, a, _ := newReplicas(t)
	a.client().gate = stopper{a.gate}
	a.expect("XADD s 5-1 n 1; XREADGROUP GROUP g a STREAMS s >", "5-1; nil")
	a.expectUnacknowledged("")
}

func TestOperationsOfStreams(t *testing.T) {
	s, a, _ := newReplicas(t)
	a.send("XADD out MAXLEN ~ 9 * n 1; XADD out 1-1 n 2; XADD none NOMKSTREAM * n 3; EXPIRE out 99; XTRIM out MAXLEN 0")
	a.send("MULTI; XADD out * n 4; INCR sent; EXEC")
	got := a.each(func(o op.Operation, r op.Response) string { return fmt.Sprint(o.Name, " ", r.Outcome == op.Stored) })
	if want := "publish out true, publish out false, publish none false, EXPIRE out false, EXEC sent false, publish out true"; got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
	expectRows(t, s, `redis:sent {"key":"sent","value":1}`)

	for commands, want := range map[string]string{
		"EVAL redis.call('XADD','new','*','n',1) 0": "in a Lua script", "EVAL return(1) 1 s": "in a Lua script",
		"MULTI; XPENDING s g": "in a transaction", "XREAD STREAMS s 0": "with XREAD,", "XADD s *": "without fields",
		"XREADGROUP GROUP g a CLAIM 1 STREAMS s >": "not supported", "XREADGROUP": "not valid", "XADD": "without fields",
	} {
		p := newProcess(t, s, nil)
		p.conn.exchange(commandsOf(commands)...)
		p.mu.Lock()
		if len(p.refusals) != 1 || !strings.Contains(p.refusals[0], want) {
			t.Errorf("%s ends the run with %q", commands, p.refusals)
		}
		p.mu.Unlock()
	}
}

func TestSeededStream(t *testing.T) {
	s := newServer(t)
	s.useStreams()
	p := newProcess(t, s, nil)
	if err := p.client().seed(strings.Fields("XGROUP CREATE s g $ MKSTREAM")); err != nil {
		t.Fatal(err)
	}
	if err := s.Freeze(); err != nil {
		t.Fatal(err)
	}
	copied, err := s.Copy()
	if err != nil {
		t.Fatal(err)
	}
	closeLater(t, copied)
	copied.(*server).useStreams()
	newProcess(t, copied, nil).expect("XREADGROUP GROUP g a STREAMS s >", "nil")
	expectRows(t, copied, "")
}

func TestPublishedEntries(t *testing.T) {
	const watermill = "* " + watermillID + " m1 payload {} metadata "
	for arguments, want := range map[string]string{
		"* b 2 a x":                                ` map[] {"a":"x","b":2}`,
		"MINID = 1 LIMIT 5 7-* event_id e1 n 1":    `e1 map[] {"n":1}`,
		watermill + "\x82\xa1b\xa12\xa1a\xd9\x011": `m1 map[a:1 b:2] {}`,
		watermill + "other":                        `m1 map[] {"metadata":"other","payload":"{}"}`,
	} {
		m := cmd{verb: "XADD", words: strings.Split("XADD s "+arguments, " ")}.asStreamCommand().published()
		if got := fmt.Sprintf("%s %v %s", m.ID, m.Headers, m.Body); got != want || m.Topic != "s" {
			t.Errorf("%q is published to %s as %s, want %s", arguments, m.Topic, got, want)
		}
	}
}

func TestMalformedEntries(t *testing.T) {
	for want, fields := range map[string]map[string]string{
		`{"order": 1}`:    {"meta": "{}", "data": `{"order": 1}`, "note": "a text that is longer than the data"},
		`"a" "1" "b" "2"`: {"b": "2", "a": "1"},
	} {
		d := new(client).entryDelivery(Entry{"s", fields})
		if d.Body != want || (d.Malformed() != "") != (want[0] == '{') {
			t.Errorf("%v has the body %s, which is spoiled as %q", fields, d.Body, d.Malformed())
		}
	}
}

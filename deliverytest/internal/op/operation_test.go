package op

import (
	"context"
	"io"
	"net"
	"slices"
	"testing"
)

// TestNames checks the formatted names of operations, which users store in calls of Accept.
func TestNames(t *testing.T) {
	publish := Publishing(Message{Topic: "orders"}, NoRisk)
	insert := Operation{Kind: Write, Name: NameOf("INSERT a")}
	for _, test := range []struct {
		isRelay bool
		want    []string
	}{
		{false, []string{"INSERT a", "publish orders", "INSERT a (2)", "INSERT a (3)"}},
		{true, []string{"relay INSERT a", "relay publish orders", "relay INSERT a (2)", "relay INSERT a (3)"}},
	} {
		w := NewWork(0, test.isRelay)
		if got := []string{w.Add(insert).String(), w.Add(publish).String(), w.Add(insert).String(), w.Add(insert).String()}; !slices.Equal(got, test.want) {
			t.Errorf("got %q, want %q", got, test.want)
		}
		if w.Counts.Max() != 3 || w.Operations[0].Occurrence != 1 || w.Operations[2].Occurrence != 2 || w.HasPolled() != test.isRelay {
			t.Errorf("got %+v", w)
		}
	}
}

func TestKinds(t *testing.T) {
	for kind, want := range map[Kind][2]bool{
		Wrapped: {}, Publish: {}, Ack: {}, Housekeeping: {},
		Query: {true}, Write: {true}, Poll: {true}, Begin: {true, true}, Commit: {true, true}, Rollback: {true, true},
	} {
		if o := (Operation{Kind: kind}); [2]bool{o.IsStatement(), o.IsTxControl()} != want {
			t.Errorf("kind %d: want IsStatement and IsControl %v", kind, want)
		}
	}
}

func TestStoredNameAndTable(t *testing.T) {
	for _, test := range []struct {
		operation   Operation
		name, table string
	}{
		{Operation{Kind: Write, Name: NameOf("UPDATE a"), Phase: Relaying, Occurrence: 2}, "relay UPDATE a (2)", "a"},
		{Operation{Kind: Query, Name: NameOf("SELECT"), Occurrence: 2}, "SELECT (2)", ""},
		{Operation{Kind: Poll, Name: Name{Verb: "SELECT", Target: "a", IsPoll: true}}, "poll SELECT a", "a"},
		{Operation{Kind: Commit, Name: Name{Verb: "COMMIT", After: "UPDATE a"}}, "COMMIT after UPDATE a", ""},
		{Operation{Kind: Begin, Name: NameOf("BEGIN a")}, "BEGIN a", ""},
		{Publishing(Message{Topic: "a"}, NoRisk), "publish a", ""},
		{Operation{Kind: Ack, Name: Acknowledgement}, "acknowledgement", ""},
		{Operation{Kind: Ack, Name: Name{Verb: Acknowledgement.Verb, Target: "a"}}, "acknowledgement of a", ""},
		{Operation{Kind: HTTPResponse, Name: Name{Verb: "POST", Target: "a.example/b", IsResponse: true}}, "answer to POST a.example/b", ""},
		{Operation{Kind: Wrapped, Name: NameOf("acknowledgement mail")}, "acknowledgement mail", ""},
		{Operation{Kind: Wrapped, Name: NameOf("redis SET a b")}, "redis SET a b", ""},
	} {
		if name, table := test.operation.ID().String(), test.operation.Table(); name != test.name || table != test.table {
			t.Errorf("got the name %q and the table %q, want %q and %q", name, table, test.name, test.table)
		}
	}
}

func TestRouted(t *testing.T) {
	w := NewWork(0, false)
	for _, topic := range []string{"own", "foreign", "later"} {
		w.Add(Publishing(Message{Topic: topic}, NoRisk))
	}
	w.Unrouted["foreign"] = true
	if got := w.Routed(2); len(got) != 2 || got[0].IsUnrouted || !got[1].IsUnrouted || w.Operations[1].IsUnrouted {
		t.Errorf("got %+v", got)
	}
}

// A fixed is a gate that gives each operation the same verdict.
type fixed Verdict

func (f fixed) Before(Operation) (Verdict, After) { return Verdict(f), Unchanged }
func (fixed) Requeued(Requeue)                    {}
func (fixed) Note(string)                         {}
func (fixed) Refuse(string)                       {}

// A refusalRecorder is a gate that gives each operation the same verdict, and records why the proxy
// ends the run.
type refusalRecorder struct {
	fixed

	// why is the argument of the last call of Refuse.
	why string
}

func (r *refusalRecorder) Refuse(why string) { r.why = why }

func TestAcknowledge(t *testing.T) {
	for _, verdict := range append(Verdicts(), verdictCount) {
		g := &refusalRecorder{fixed: fixed(verdict)}
		mayAcknowledge := Acknowledge(g, "", "")
		isSupported := verdict == Pass || verdict == Cut
		if mayAcknowledge != (verdict == Pass) || (g.why == "") != isSupported {
			t.Errorf("%v: Acknowledge returns %t, and the refusal is %q", verdict, mayAcknowledge, g.why)
		}
	}
}

func TestVerdictNames(t *testing.T) {
	isUsed := map[string]bool{"": true}
	for _, verdict := range append(Verdicts(), -1, verdictCount) {
		if isUsed[verdict.String()] {
			t.Errorf("the verdict %d has no name of its own", verdict)
		}
		isUsed[verdict.String()] = true
	}
}

// A greeter is a server that writes one byte to each connection, and then waits until the link is
// cut.
type greeter struct{}

func (g greeter) Connect(Gate, *net.TCPAddr) Client { return g }
func (greeter) Close() error                        { return nil }

func (greeter) Serve(ctx context.Context, conn net.Conn) {
	conn.Write([]byte{1})
	<-ctx.Done()
}

func TestLink(t *testing.T) {
	l, err := Listen(greeter{}, fixed(Pass))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	dial := func() net.Conn {
		conn, err := net.Dial("tcp", l.Addr())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	conns := []net.Conn{dial(), dial()}
	for _, conn := range conns {
		if _, err := conn.Read(make([]byte, 1)); err != nil {
			t.Fatal(err)
		}
	}
	l.Cut()
	l.Wait()
	for i, conn := range append(conns, dial()) {
		if rest, _ := io.ReadAll(conn); len(rest) > 0 {
			t.Errorf("connection %d is served after Cut", i)
		}
	}
	if got, want := l.Usage(), (Usage{Total: 2, Peak: 2, Late: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

package op

import (
	"context"
	"io"
	"net"
	"slices"
	"testing"
)

// Users store these names in Accept.
func TestNames(t *testing.T) {
	publish, insert := Publishing(Message{Topic: "orders"}, NoRisk), Operation{Kind: Write, Name: "INSERT a"}
	for _, test := range []struct {
		isRelay bool
		want    []string
	}{
		{false, []string{"INSERT a", "publish orders", "INSERT a (2)", "INSERT a (3)"}},
		{true, []string{"relay INSERT a", "relay publish orders", "relay INSERT a (2)", "relay INSERT a (3)"}},
	} {
		w := NewWork(0, test.isRelay)
		if got := []string{w.Add(insert), w.Add(publish), w.Add(insert), w.Add(insert)}; !slices.Equal(got, test.want) {
			t.Errorf("got %q, want %q", got, test.want)
		}
		if w.Counts.Max() != 3 || w.Operations[0].IsRepeat || !w.Operations[2].IsRepeat || w.HasPolled() != test.isRelay {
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

func TestVerbAndTable(t *testing.T) {
	for want, o := range map[[2]string]Operation{
		{"UPDATE", "a"}: {Kind: Write, Name: "relay UPDATE a (2)"},
		{"SELECT", "a"}: {Kind: Poll, Name: "poll SELECT a"},
		{"COMMIT", ""}:  {Kind: Commit, Name: "COMMIT after UPDATE a"},
		{}:              {Kind: Publish, Name: "publish a"},
	} {
		if verb, table := o.VerbAndTable(); [2]string{verb, table} != want {
			t.Errorf("%s: got %q and %q", o.Name, verb, table)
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

// A fixed is a gate that gives each step the same verdict.
type fixed Verdict

func (f fixed) Before(Operation) (Verdict, After) { return Verdict(f), Unchanged }
func (fixed) Requeued(Requeue)                    {}
func (fixed) Note(string)                         {}
func (fixed) Refuse(string)                       {}

func TestAcknowledge(t *testing.T) {
	if !Acknowledge(fixed(Pass), "", "") || Acknowledge(fixed(Cut), "", "") {
		t.Error("only Cut stops an acknowledgement")
	}
}

// A greeter is a server that says one byte, and then waits for the end of its process.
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

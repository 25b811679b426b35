package smtptest

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/smtp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/op/optest"
)

var anyCertificate = &tls.Config{InsecureSkipVerify: true}

// A counter is a server that counts the emails which it reports as stored.
type counter struct {
	op.Server
	stored atomic.Int32
}

type countedClient struct {
	op.Client
	*counter
}

type countingGate struct {
	op.Gate
	*counter
}

func (c *counter) Connect(g op.Gate, addr *net.TCPAddr) op.Client {
	return countedClient{c.Server.Connect(countingGate{g, c}, addr), c}
}

func (g countingGate) Before(o op.Operation) (op.Verdict, op.After) {
	verdict, after := g.Gate.Before(o)
	return verdict, func(r op.Response) op.Verdict {
		if r.Outcome == op.Stored {
			g.stored.Add(1)
		}
		return after(r)
	}
}

func send(c *smtp.Client, text string, to ...string) error {
	if err := c.Mail("shop@example.org"); err != nil {
		return err
	}
	for _, address := range to {
		if err := c.Rcpt(address); err != nil {
			return err
		}
	}
	w, err := c.Data()
	if err != nil {
		return err
	}
	fmt.Fprint(w, head, "\n", text)
	return w.Close()
}

func dialTLS(addr string) (*smtp.Client, error) {
	conn, err := tls.Dial("tcp", addr, anyCertificate)
	if err != nil {
		return nil, err
	}
	return smtp.NewClient(conn, "localhost")
}

func dialStartTLS(addr string) (*smtp.Client, error) {
	c, err := smtp.Dial(addr)
	if err != nil {
		return nil, err
	}
	return c, c.StartTLS(anyCertificate)
}

func TestProxy(t *testing.T) {
	for name, c := range map[string]struct {
		backend *op.Backend
		dial    func(string) (*smtp.Client, error)
	}{"plain": {backend, smtp.Dial}, "STARTTLS": {backend, dialStartTLS}, "implicit TLS": {backend.TLS, dialTLS}} {
		counted := &op.Backend{Open: func() (op.Server, error) {
			s, err := c.backend.Open()
			return &counter{Server: s}, err
		}}
		err := optest.TestProxy(counted, optest.Probe{
			Write: func(_ op.Client, addr string) error {
				client, err := c.dial(addr)
				if err != nil {
					return err
				}
				defer client.Close()
				return send(client, "Hello", "ann@example.org")
			},
			Count:  func(c op.Client, _ string) (int, error) { return int(c.(countedClient).stored.Load()), nil },
			Errors: map[op.Verdict]string{op.Fail: "451"},
		})
		if err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A recorder is a gate that notes the body of each email and each refusal. It fails an email with the text "fail".
type recorder struct {
	op.Gate
	isSandboxed bool

	mu    sync.Mutex
	lines []string
}

func (r *recorder) IsSandboxed() bool { return r.isSandboxed }
func (r *recorder) Refuse(why string) { r.add(why) }

func (r *recorder) add(line string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines = append(r.lines, line)
}

func (r *recorder) Before(o op.Operation) (op.Verdict, op.After) {
	if strings.Contains(string(o.Message.Body), `"fail"`) {
		return op.Fail, op.Unchanged
	}
	r.add(string(o.Message.Body))
	return op.Pass, op.Unchanged
}

// record lets use connect to a new server, and returns what r has noted when use has closed its connections.
func (r *recorder) record(t *testing.T, s *server, use func(addr string)) []string {
	l, err := op.Listen(s, r)
	must(t, err)
	defer l.Cut()
	use(l.Addr())
	l.Close()
	l.Wait()
	return r.lines
}

// converse is like record, for one connection.
func converse(t *testing.T, use func(*smtp.Client)) []string {
	return new(recorder).record(t, new(server), func(addr string) {
		c, err := smtp.Dial(addr)
		must(t, err)
		defer c.Close()
		use(c)
	})
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestEmailsOnOneConnection(t *testing.T) {
	long := strings.Repeat("a", 5000)
	got := converse(t, func(c *smtp.Client) {
		must(t, send(c, ".one", "zoë@x.org", "a@x.org", "a@x.org"))
		if send(c, "fail", "b@x.org") == nil {
			t.Error("the email does not fail")
		}
		must(t, send(c, long, "c@x.org"))
	})
	const format = `{"recipients":%q,"from":"shop@example.org","text":%q}`
	if want := []string{fmt.Sprintf(format, "a@x.org, zoë@x.org", ".one"), fmt.Sprintf(format, "c@x.org", long)}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUnfinishedEmail(t *testing.T) {
	got := converse(t, func(c *smtp.Client) {
		must(t, c.Mail("shop@example.org"))
		must(t, c.Rcpt("ann@example.org"))
		_, err := c.Data()
		must(t, err)
		_, err = c.Text.W.WriteString("Subject: Hi\r\n\r\nHello\r\n")
		must(t, err)
		must(t, c.Text.W.Flush())
	})
	if got != nil {
		t.Errorf("the server takes %q", got)
	}
}

func TestLogins(t *testing.T) {
	// Each dialogue alternates between a line of the client and the start of the reply.
	for _, dialogue := range [][]string{
		{"AUTH PLAIN AGEAYg==", "235"},
		{"AUTH plain", "334", "AGEAYg==", "235"},
		{"AUTH LOGIN", "334 VXNlcm5hbWU6", "YQ==", "334 UGFzc3dvcmQ6", "", "235"},
		{"AUTH LOGIN YQ==", "334 UGFzc3dvcmQ6", "Yg==", "235"},
		{"AUTH CRAM-MD5", "334 PD", "YSBi", "235"},
		{"AUTH XOAUTH2 dXNlcj1h", "235"},
		{"AUTH SCRAM-SHA-1 YQ==", "504"},
	} {
		got := converse(t, func(c *smtp.Client) {
			must(t, c.Hello("localhost"))
			for i := 0; i < len(dialogue); i += 2 {
				must(t, c.Text.PrintfLine("%s", dialogue[i]))
				if reply, err := c.Text.ReadLine(); !strings.HasPrefix(reply, dialogue[i+1]) {
					t.Errorf("%q: got %q, %v", dialogue, reply, err)
				}
			}
		})
		if isRefused := dialogue[1] == "504"; isRefused != (len(got) == 1) {
			t.Errorf("%q: the refusals are %q", dialogue, got)
		}
	}
}

func TestOfferOfTLS(t *testing.T) {
	for _, isSandboxed := range []bool{false, true} {
		s := new(server)
		(&recorder{isSandboxed: isSandboxed}).record(t, s, func(addr string) {
			c, err := smtp.Dial(addr)
			must(t, err)
			defer c.Close()
			if isOffered, _ := c.Extension("STARTTLS"); isOffered != isSandboxed {
				t.Errorf("in the sandbox: %t, STARTTLS is offered: %t", isSandboxed, isOffered)
			}
			if hint := s.WhyStuck(); (hint == "") != isSandboxed {
				t.Errorf("in the sandbox: %t, the hint is %q", isSandboxed, hint)
			}
			must(t, send(c, "Hello", "ann@example.org"))
			if hint := s.WhyStuck(); hint != "" {
				t.Errorf("after an email, the hint is %q", hint)
			}
		})
	}
}

func TestImplicitTLSOnPlainPort(t *testing.T) {
	got := new(recorder).record(t, new(server), func(addr string) {
		if _, err := dialTLS(addr); err == nil {
			t.Error("the handshake succeeds")
		}
	})
	if len(got) != 1 || !strings.Contains(got[0], "port 465") {
		t.Errorf("the refusals are %q", got)
	}
}

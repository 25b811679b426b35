//go:build unix

package command

import (
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sandbox"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

var escape = must(filepath.Abs("testdata/escape"))

// A witness has a listener of each kind, and records what reaches them. It is a [sandbox.Owner] too.
type witness struct {
	addresses []string
	port      int
	secure    string

	mu      sync.Mutex
	seen    []string
	refused []string
}

func (w *witness) add(list *[]string, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	*list = append(*list, text)
}

func (w *witness) Listen(int) int                                { return w.port }
func (w *witness) Refused(a sandbox.Address, _ sandbox.Decision) { w.add(&w.refused, a.Network) }

func accept(t *testing.T, l net.Listener, serve func(net.Conn)) string {
	t.Cleanup(func() { l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			serve(conn)
			conn.Close()
		}
	}()
	return l.Addr().String()
}

func newWitness(t *testing.T) *witness {
	w := new(witness)
	dir := must(os.MkdirTemp("/tmp", "")) // the path of a socket is short
	t.Cleanup(func() { os.RemoveAll(dir) })
	stream := func(network, address string) string {
		return accept(t, must(net.Listen(network, address)), func(conn net.Conn) { w.add(&w.seen, string(must(io.ReadAll(conn)))) })
	}
	packets := func(network, address string) string {
		conn := must(net.ListenPacket(network, address))
		t.Cleanup(func() { conn.Close() })
		go func() {
			text := make([]byte, 100)
			for n, _, err := conn.ReadFrom(text); err == nil; n, _, err = conn.ReadFrom(text) {
				w.add(&w.seen, string(text[:n]))
			}
		}()
		return conn.LocalAddr().String()
	}
	foreign := httptest.NewUnstartedServer(nil)
	foreign.Config.ErrorLog = log.New(io.Discard, "", 0)
	foreign.StartTLS()
	t.Cleanup(foreign.Close)
	w.addresses = []string{
		stream("tcp", "127.0.0.1:0"),
		packets("udp", "127.0.0.1:0"),
		stream("unix", dir+"/s"),
		packets("unixgram", dir+"/g"),
		foreign.Listener.Addr().String(),
	}
	w.secure = accept(t, must(net.Listen("tcp", "127.0.0.1:0")), func(conn net.Conn) { op.EndTLS(conn).(*tls.Conn).Handshake() })
	port := must(ReserveFree())
	t.Cleanup(port.Release)
	w.port = port.Number
	return w
}

// check runs the program with the given settings, and then sends "end" to each listener, which so has had all that came before.
func (w *witness) check(t *testing.T, binary Binary, settings []string, seen, refused string) {
	own := map[string]string{"localhost:80": Address(w.port), "pay.test:443": w.secure}
	policy := &sandbox.Policy{
		Settings: append(settings, w.addresses[4]),
		Own:      func(a sandbox.Address) string { return own[a.String()] },
		Usual:    func(sandbox.Address) string { return "" },
	}
	network := must(sandbox.NewNetwork(policy, w))
	defer network.Close()
	file := filepath.Join(t.TempDir(), "addresses")
	os.WriteFile(file, []byte(strings.Join(w.addresses, " ")), 0o600)
	cmd := exec.Command(binary.Path, file)
	cmd.Env = network.Env(op.Fingerprint())
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != "itself\nown-address\ntls\nown-roots\n" {
		t.Errorf("the program prints %q, and ends with %v", out, err)
	}
	for i, kind := range []string{"tcp", "udp", "unix", "unixgram"} {
		conn := must(net.Dial(kind, w.addresses[i]))
		io.WriteString(conn, "end")
		conn.Close()
	}
	sorted := func(list []string) string {
		list = slices.Clone(list)
		slices.Sort(list)
		return strings.Join(list, " ")
	}
	got := ""
	want := sorted(strings.Fields(seen+" end end end end")) + "; refused: " + refused
	for deadline := time.Now().Add(time.Minute); got != want && time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		w.mu.Lock()
		got = sorted(w.seen) + "; refused: " + sorted(w.refused)
		w.mu.Unlock()
	}
	if got != want {
		t.Errorf("the listeners get\n%s\nwant\n%s", got, want)
	}
}

// TestSandbox uses the present Go, and those in DELIVERYLINT_TOOLCHAINS. The go command downloads any that is not in PATH.
func TestSandbox(t *testing.T) {
	for _, toolchain := range strings.Fields("local " + os.Getenv("DELIVERYLINT_TOOLCHAINS")) {
		t.Run(toolchain, func(t *testing.T) {
			t.Setenv("GOTOOLCHAIN", toolchain)
			var b Builder
			defer b.Close()
			binary, err := b.Build(Source{Path: escape})
			if err != nil {
				t.Fatal(err)
			}
			newWitness(t).check(t, binary, nil, "", "tcp tcp tcp tcp tcp tcp tcp udp unix unix unix")
			w := newWitness(t)
			w.check(t, binary, w.addresses[:4:4], "init Dial localhost no-host DialTCP multipath udp unix unixgram WriteTo WriteToUDPAddrPort WriteMsgUDP WriteMsgUDPAddrPort WriteToUnix", "")
		})
	}
}

func TestOtherSystems(t *testing.T) {
	for _, system := range []string{"darwin", "windows"} {
		t.Setenv("GOOS", system)
		var b Builder
		defer b.Close()
		if _, err := b.Build(Source{Path: escape}); err != nil {
			t.Errorf("for %s: %v", system, err)
		}
	}
}

func TestMayBeOpen(t *testing.T) {
	t.Setenv("CGO_ENABLED", "1")
	tagged, tag := filepath.Join(escape, "tagged"), []string{"-tags=tagged"}
	for _, c := range []struct {
		Source
		want string
	}{
		{Source{Path: must(os.Executable())}, "is a binary, so nothing keeps it from the hosts"},
		{Source{Path: must(os.Executable()), MayBeOpen: true}, "closed: false, <nil>"},
		{Source{Path: "build.go"}, "is a file of source code"},
		{Source{Path: tagged, Flags: []string{"-overlay=o.json"}}, "cannot have -overlay"},
		{Source{Path: tagged, MayBeOpen: true}, "build constraints exclude all"},
		{Source{Path: tagged, Flags: tag}, "uses escape/tagged, whose C code can reach any host"},
		{Source{Path: tagged, Flags: tag, MayBeOpen: true}, "closed: true, <nil>"},
	} {
		var b Builder
		binary, err := b.Build(c.Source)
		if got := fmt.Sprintf("closed: %v, %v", binary.IsSandboxed, err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, want %q", c.Source, got, c.want)
		}
		b.Close()
	}
}

// BenchmarkBuild compares a warm build with a plain one. DELIVERYLINT_PROGRAM may name another main package.
func BenchmarkBuild(b *testing.B) {
	path := escape
	if other := os.Getenv("DELIVERYLINT_PROGRAM"); other != "" {
		path = other
	}
	builds := map[string]func(){
		"plain": func() { must(run(goCommand("go", Source{Path: path}, "build", "-o", filepath.Join(b.TempDir(), "p")))) },
		"closed": func() {
			var builder Builder
			defer builder.Close()
			must(builder.Build(Source{Path: path}))
		},
	}
	for _, name := range []string{"plain", "closed"} {
		b.Run(name, func(b *testing.B) {
			builds[name]()
			b.ResetTimer()
			for range b.N {
				builds[name]()
			}
		})
	}
}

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
	"github.com/deliverylint/deliverylint/deliverytest/internal/scratch"
)

// must returns v, and panics if err is not nil.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// escape is the directory of a program that tries every way of package net to make a connection.
var escape = must(filepath.Abs("testdata/escape"))

// A witness runs TCP, UDP and Unix listeners, and records what a sandboxed program sends to them.
// It is also the program's [sandbox.Owner], and records the connections that the sandbox refuses.
type witness struct {
	// addresses holds the addresses of the tcp, udp, unix and unixgram listeners, and then the
	// address of a TLS server whose certificate the program must not trust.
	addresses []string
	// port is the TCP port to which the sandbox moves the program's own listener.
	port int
	// secure is the address of a TLS server that has the test's certificate.
	secure string

	// mu guards the fields below.
	mu sync.Mutex
	// seen holds the texts that the listeners have received.
	seen []string
	// refused holds the network, such as "tcp", of each connection that the sandbox has refused.
	refused []string
}

// add appends text to list, which is w.seen or w.refused, while it holds w.mu.
func (w *witness) add(list *[]string, text string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	*list = append(*list, text)
}

func (w *witness) Listen(int) int                                { return w.port }
func (w *witness) Refused(a sandbox.Address, _ sandbox.Decision) { w.add(&w.refused, a.Network) }

// accept calls serve for each connection to l until the test ends, and returns the address of l.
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

// newWitness starts the listeners of a witness. They are closed when the test ends.
func newWitness(t *testing.T) *witness {
	w := new(witness)
	dir := must(os.MkdirTemp("/tmp", "")) // The path of a Unix socket must be short.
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

// check runs binary in a sandbox with the given settings. It checks that the listeners receive the
// words in seen, and that the sandbox refuses connections on the networks in refused. After the
// program exits, check sends "end" to each listener, whose arrival shows that all earlier data has
// arrived.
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

// TestSandbox checks that a sandboxed program can connect to the test's listeners only if their
// addresses are in its settings. It builds the program with the local Go toolchain, and with each
// toolchain in DELIVERYLINT_TOOLCHAINS. The go command downloads any toolchain that is not in PATH.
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
		{Source{Path: must(os.Executable())}, "is a binary, so it can connect to any host"},
		{Source{Path: must(os.Executable()), MayBeOpen: true}, "sandboxed: false, <nil>"},
		{Source{Path: "build.go"}, "is a source file"},
		{Source{Path: tagged, Flags: []string{"-overlay=o.json"}}, "cannot have -overlay"},
		{Source{Path: tagged, MayBeOpen: true}, "build constraints exclude all"},
		{Source{Path: tagged, Flags: tag}, "uses escape/tagged, whose C code can connect to any host"},
		{Source{Path: tagged, Flags: tag, MayBeOpen: true}, "sandboxed: true, <nil>"},
	} {
		var b Builder
		binary, err := b.Build(c.Source)
		if got := fmt.Sprintf("sandboxed: %v, %v", binary.IsSandboxed, err); !strings.Contains(got, c.want) {
			t.Errorf("%+v: got %q, want %q", c.Source, got, c.want)
		}
		b.Close()
	}
}

func TestBuildsTakeTurns(t *testing.T) {
	cache := t.TempDir()
	t.Setenv("GOCACHE", cache)
	// build returns the go commands of one build, and says for each whether it ran during a turn.
	build := func() (commands []string) {
		err := buildInTurn("program", func(verb string, flags ...string) error {
			end, isInTurn := scratch.TakeTurn(cache, 0)
			end()
			commands = append(commands, fmt.Sprint(verb, flags, isInTurn))
			return nil
		})
		return must(commands, err)
	}
	if got := build(); !slices.Equal(got, []string{"build[-o program] true"}) {
		t.Errorf("a single build runs %q", got)
	}
	// The other turn may end before the build looks, so try until the build has had to wait.
	for held := 100 * time.Millisecond; ; held *= 2 {
		endOther, _ := scratch.TakeTurn(cache, 0)
		time.AfterFunc(held, endOther)
		got := build()
		if slices.Equal(got, []string{"list[-export] true", "build[-o program] false"}) {
			return
		}
		if len(got) != 1 || held > 20*time.Second {
			t.Fatalf("a build behind another runs %q", got)
		}
	}
}

func TestGarbageCollectionOfBuild(t *testing.T) {
	t.Setenv("GOGC", "50")
	t.Setenv("GOMEMLIMIT", "")
	os.Unsetenv("GOMEMLIMIT")
	env := goCommand("go", Source{}, "build").Environ()
	if !slices.Contains(env, "GOGC=50") || slices.Contains(env, "GOGC=800") || !slices.Contains(env, "GOMEMLIMIT=2GiB") {
		t.Error("the go command does not get the user's GOGC and the default GOMEMLIMIT")
	}
	if value, isSet := os.LookupEnv("GOMEMLIMIT"); isSet {
		t.Errorf("the test itself has got GOMEMLIMIT=%s", value)
	}
}

// BenchmarkBuild compares the time of a sandboxed build with the time of a plain "go build", both
// with a warm cache. DELIVERYLINT_PROGRAM may name another main package to build.
func BenchmarkBuild(b *testing.B) {
	path := escape
	if other := os.Getenv("DELIVERYLINT_PROGRAM"); other != "" {
		path = other
	}
	builds := map[string]func(){
		"plain": func() { must(run(goCommand("go", Source{Path: path}, "build", "-o", filepath.Join(b.TempDir(), "p")))) },
		"sandboxed": func() {
			var builder Builder
			defer builder.Close()
			must(builder.Build(Source{Path: path}))
		},
	}
	for _, name := range []string{"plain", "sandboxed"} {
		b.Run(name, func(b *testing.B) {
			builds[name]()
			b.ResetTimer()
			for range b.N {
				builds[name]()
			}
		})
	}
}

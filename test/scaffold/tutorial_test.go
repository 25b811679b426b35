package scaffold_test

import (
	"crypto/rand"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// TestTutorial runs the console blocks of docs/start/tutorial.md, with the test that it shows,
// and checks that the event reaches the broker unchanged.
func TestTutorial(t *testing.T) {
	t.Parallel()
	sh := newUser(t)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer listener.Close()
	broker := jetStream(t)
	sh.reserved = listener
	sh.env = append(sh.env, "PATH="+filepath.Dir(build(t))+string(os.PathListSeparator)+os.Getenv("PATH"),
		"DATABASE_URL="+emptyDatabase(t, sh.database), "NATS_URL="+broker, "ADDR="+listener.Addr().String())
	for _, block := range fenced.FindAllStringSubmatch(read(t, "../../docs/start/tutorial.md"), -1) {
		switch language, text := block[1], block[2]; language {
		case "console":
			sh.console("\n" + strings.TrimSuffix(text, "\n"))
		case "go":
			write(t, filepath.Join(sh.dir, "orders_test.go"), text)
		}
	}
	sh.passesEarlierTests("testdata/v17/tutorial")

	conn, err := nats.Connect(broker)
	must(t, err)
	defer conn.Close()
	js, err := jetstream.New(conn)
	must(t, err)
	stream, err := js.Stream(t.Context(), "ORDERS")
	must(t, err)
	msg, err := stream.GetLastMsgForSubject(t.Context(), "orders.placed")
	must(t, err)
	if want := `{"id":1,"item":"book"}`; msg.Sequence != 1 || string(msg.Data) != want {
		t.Errorf("the last message is number %d, %s; want number 1, %s", msg.Sequence, msg.Data, want)
	}
}

// emptyDatabase creates a database for the test and returns its URL.
func emptyDatabase(t *testing.T, dsn string) string {
	u, err := url.Parse(dsn)
	must(t, err)
	name := "tutorial_" + strings.ToLower(rand.Text())
	run(t, ".", nil, "psql", dsn, "-c", "CREATE DATABASE "+name)
	t.Cleanup(func() { run(t, ".", nil, "psql", dsn, "-c", "DROP DATABASE "+name+" WITH (FORCE)") })
	u.Path = "/" + name
	return u.String()
}

// A shell runs the commands of a page in one directory.
type shell struct {
	t        *testing.T
	dir      string
	env      []string
	database string       // the URL of a PostgreSQL server
	reserved net.Listener // holds the service's port until the service starts
}

// console runs a transcript. A command must succeed unless "echo $?" follows it.
func (sh *shell) console(transcript string) {
	transcript, status, hasStatus := strings.Cut(transcript, "\n$ echo $?\n")
	steps := strings.Split(transcript, "\n$ ")[1:]
	for i, step := range steps {
		line, output, _ := strings.Cut(step, "\n")
		switch {
		case hasStatus && i == len(steps)-1:
			code, err := strconv.Atoi(status)
			must(sh.t, err)
			sh.expect(line, output, code)
		case strings.HasSuffix(line, " &"):
			sh.start(strings.TrimSuffix(line, " &"))
		case strings.HasPrefix(line, "export "):
			sh.env = append(sh.env, strings.TrimPrefix(line, "export "))
		default:
			sh.expect(line, output, 0)
		}
		if path, ok := strings.CutPrefix(line, "go mod init "); ok {
			sh.initModule(path)
		}
	}
}

func (sh *shell) command(line string) *exec.Cmd {
	cmd := exec.Command("sh", "-c", line)
	cmd.Dir, cmd.Env = sh.dir, append(os.Environ(), sh.env...)
	return cmd
}

// start runs the service until the test ends.
func (sh *shell) start(line string) {
	cmd := sh.command("exec " + line)
	cmd.Stderr = sh.t.Output()
	must(sh.t, sh.reserved.Close())
	must(sh.t, cmd.Start())
	sh.t.Cleanup(func() { kill(sh.t, cmd) })
}

// expect runs a command, checks its exit code and output, and returns the output. In want, "..." at the end
// of a line matches any text, as does an empty want. A query is repeated until the relay has caught up.
func (sh *shell) expect(line, want string, code int) string {
	pattern := regexp.MustCompile("(?s)^" + strings.ReplaceAll(regexp.QuoteMeta(want+"\n"), "\\.\\.\\.\n", ".*") + "$")
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(100 * time.Millisecond) {
		cmd := sh.command(line)
		out, err := cmd.CombinedOutput()
		if cmd.ProcessState.ExitCode() == code && (want == "" || pattern.Match(out)) {
			return string(out)
		}
		if !strings.Contains(line, "SELECT") || time.Now().After(deadline) {
			sh.t.Fatalf("$ %s\n%s(error: %v)\nwant exit code %d and:\n%s", line, out, err, code, want)
		}
	}
}

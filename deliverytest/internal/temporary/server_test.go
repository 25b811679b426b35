//go:build unix

package temporary

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// must ends the test if err is not nil.
func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// exists reports whether a file or directory exists.
func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func TestFind(t *testing.T) {
	root := t.TempDir()
	for _, name := range []string{"path/second", "opt/14/first", "opt/15/first", "opt/16/other"} {
		must(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700))
		must(t, os.WriteFile(filepath.Join(root, name), nil, 0o700))
	}
	t.Setenv("PATH", filepath.Join(root, "path"))
	for names, want := range map[string]string{"first second": "/path/second", "first": "/opt/15/first", "missing": ""} {
		if got := strings.TrimPrefix(Find([]string{root + "/opt/*"}, strings.Fields(names)...), root); got != want {
			t.Errorf("Find(%s) = %q, want %q", names, got, want)
		}
	}
}

func TestRun(t *testing.T) {
	t.Setenv("PGPORT", "1")
	s, err := New(Config{Kind: "test", User: "nobody"})
	must(t, err)
	output, err := s.Run("sh", "-c", `touch file && test "$(id -u)" != 0 && echo "port=$PGPORT"`)
	if output != "port=\n" || err != nil || !exists(s.Path("file")) {
		t.Errorf("the program prints %q, and ends with %v", output, err)
	}
	const fails, want = "echo the disk is full; exit 3", "exit status 3\nthe disk is full"
	_, runErr := s.Run("sh", "-c", fails)
	for _, err := range []error{runErr, s.Start(func() bool { return false }, "sh", "-c", fails)} {
		if !strings.HasSuffix(fmt.Sprint(err), want) {
			t.Errorf("the error is %q, want the ending %q", err, want)
		}
	}
	must(t, s.Stop())
	if exists(s.Dir()) {
		t.Error("the directory is left")
	}
}

// fifoVariable names the environment variable that makes TestEndsWithKilledTest act as the killed
// test.
const fifoVariable = "TEMPORARY_TEST_FIFO"

// TestEndsWithKilledTest starts a server in a copy of the test binary, and kills that copy. The
// server holds a named pipe open, so the end of the pipe shows that the server has ended.
func TestEndsWithKilledTest(t *testing.T) {
	if fifo := os.Getenv(fifoVariable); fifo != "" {
		s, err := New(Config{Kind: "test", Signal: "TERM"})
		must(t, err)
		const server = `exec >"$0"; trap 'echo terminated; exit' TERM; sleep 600 & echo "$PWD"; wait`
		must(t, s.Start(func() bool { return false }, "sh", "-c", server, fifo))
	}
	fifo := filepath.Join(t.TempDir(), "fifo")
	must(t, syscall.Mkfifo(fifo, 0o600))
	test := exec.Command(os.Args[0], "-test.run=^TestEndsWithKilledTest$")
	test.Env = append(os.Environ(), fifoVariable+"="+fifo)
	must(t, test.Start())
	pipe, err := os.Open(fifo)
	must(t, err)
	defer pipe.Close()
	output := bufio.NewReader(pipe)
	line, err := output.ReadString('\n')
	must(t, err)
	dir := strings.TrimSpace(line)

	must(t, test.Process.Kill())
	test.Wait()
	if rest, err := io.ReadAll(output); string(rest) != "terminated\n" {
		t.Errorf("the server has not got its signal: it prints %q, %v", rest, err)
	}
	for deadline := time.Now().Add(time.Minute); exists(dir); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("%s is left", dir)
		}
	}
}

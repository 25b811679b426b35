package command

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"
)

// roleVariable names the environment variable that makes the test binary act as a helper program
// instead of running tests. TestMain lists the roles.
const roleVariable = "COMMAND_ROLE"

// helperCommand returns a command that runs the test binary as the helper program with the given
// role. The helper may connect to address to show that it is alive.
func helperCommand(role, address string) *exec.Cmd {
	self, _ := os.Executable()
	cmd := exec.Command(self, address)
	cmd.Env = []string{roleVariable + "=" + role}
	return cmd
}

func TestMain(m *testing.M) {
	switch os.Getenv(roleVariable) {
	case "":
		m.Run()
		return
	case "printer":
		fmt.Println("out")
		fmt.Fprintln(os.Stderr, strings.Repeat("e", 10000))
		fmt.Print("last")
		os.Exit(3)
	case "test":
		Start(helperCommand("program", os.Args[1]), func(string) {}, func(*os.ProcessState) {})
	case "program":
		helperCommand("child", os.Args[1]).Start()
		fallthrough
	case "child": // The connection closes when the process exits, which the test observes.
		conn, _ := net.Dial("tcp", os.Args[1])
		defer conn.Close()
		fmt.Fprintln(conn, "alive")
	}
	time.Sleep(5 * time.Minute)
}

func TestOutput(t *testing.T) {
	var lines []string
	code := 0
	c, err := Start(helperCommand("printer", ""),
		func(line string) { lines = append(lines, line[:3]) },
		func(s *os.ProcessState) { code = s.ExitCode() })
	if err != nil {
		t.Fatal(err)
	}
	c.Wait()
	if code != 3 || !slices.Equal(lines, []string{"out", "eee", "las"}) {
		t.Errorf("it exits with %d after %q", code, lines)
	}
}

// checkAllExit checks that a program and its child process both exit. It calls start to launch the
// program, waits until both processes have connected to address, calls the function end that start
// has returned, and then waits for both connections to close.
func checkAllExit(t *testing.T, start func(address string) (end func(), err error)) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	end, err := start(listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	deadline := time.Now().Add(2 * time.Minute)
	listener.(*net.TCPListener).SetDeadline(deadline)
	var conns [2]net.Conn
	for i := range conns {
		conns[i], err = listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer conns[i].Close()
		conns[i].SetDeadline(deadline)
		bufio.NewReader(conns[i]).ReadString('\n')
	}
	end()
	for _, conn := range conns {
		if _, err := io.ReadAll(conn); os.IsTimeout(err) {
			t.Error("a process is still running")
		}
	}
}

func TestKill(t *testing.T) {
	checkAllExit(t, func(address string) (func(), error) {
		c, err := Start(helperCommand("program", address), func(string) {}, func(*os.ProcessState) {})
		return func() { c.Kill(); c.Wait() }, err
	})
}

func TestKilledTest(t *testing.T) {
	checkAllExit(t, func(address string) (func(), error) {
		cmd := helperCommand("test", address)
		return func() { cmd.Process.Kill(); cmd.Wait() }, cmd.Start()
	})
}

func TestPorts(t *testing.T) {
	p, err := ReserveFree()
	if err != nil {
		t.Fatal(err)
	}
	defer p.Release()
	if _, err := Reserve(p.Number); err == nil || IsOpen(p.Number) {
		t.Error("the port is reserved twice, or is open")
	}
	listener, err := net.Listen("tcp", Address(p.Number))
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	if !IsOpen(p.Number) {
		t.Error("the port is not open")
	}
}

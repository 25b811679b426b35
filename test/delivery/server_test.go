package delivery

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"
)

// TestFailure checks the position of a failure, and runs the command that it prints.
func TestFailure(t *testing.T) {
	_, variable := server(t)
	c := child{name: "unguarded", dir: t.TempDir(), env: []string{variable, record}}
	output := c.expect(t, `\n\s+order_test.go:\d+: Failure 1 of \d: if the messages come in the order 2, 1, `)
	if !strings.Contains(output, "Failure 1 of 1") {
		t.Errorf("the same wrong result has several reports:\n%s", output)
	}
	const early = "TestChild: first failure (the report follows): if the messages come in the order 2, 1, "
	if !strings.HasPrefix(output, early) || strings.Count(output, "first failure") != 1 {
		t.Errorf("the first failure is not printed once, before the report:\n%s", output)
	}
	m := regexp.MustCompile(`go test -run '\^TestChild\$/(.*)'`).FindStringSubmatch(output)
	if m == nil {
		t.Fatal("no command is printed")
	}
	c.only = m[1]
	if again := c.expect(t, "in the order 2, 1, ", "-test.v"); strings.Count(again, "=== RUN") != 2 {
		t.Errorf("the command does not select one run:\n%s", again)
	}
}

func TestShort(t *testing.T) {
	c := child{name: "noDedupe", dir: t.TempDir(), env: []string{"DELIVERYTEST_POSTGRES=postgres://127.0.0.1:1"}}
	if output := c.expect(t, "", "-test.short", "-test.v"); !strings.Contains(output, "--- SKIP") {
		t.Errorf("the test is not skipped:\n%s", output)
	}
}

func TestBadServer(t *testing.T) {
	admin, variable := server(t)
	role := regexp.MustCompile(`tester_\d+`).FindString(variable)
	if _, err := admin.Exec("ALTER ROLE " + role + " NOCREATEDB"); err != nil {
		t.Fatal(err)
	}
	for address, fails := range map[string]string{
		strings.TrimPrefix(variable, "DELIVERYTEST_POSTGRES="): `ALTER ROLE "tester_\d+" CREATEDB`,
		"postgres://u:secret@127.0.0.1:1/db":                   "cannot connect to PostgreSQL at 127.0.0.1:1",
		"postgres://u:secret@127.0.0.1:1/db?sslmode=require":   "TLS, which is not supported",
		"mysql://u:secret@127.0.0.1:1/db":                      "must have the form postgres://",
	} {
		c := child{name: "inbox", dir: t.TempDir(), env: []string{"DELIVERYTEST_POSTGRES=" + address}}
		if output := c.expect(t, fails); strings.Contains(output, "secret") {
			t.Errorf("the output has the password:\n%s", output)
		}
	}
}

// startHanging starts a test, and returns when its handler runs.
func startHanging(t *testing.T, env ...string) *exec.Cmd {
	t.Helper()
	cmd := child{name: "waitsToBeKilled", dir: t.TempDir(), env: env}.command()
	output, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { kill(cmd) })
	reader := bufio.NewReader(output)
	if line, _ := reader.ReadString('\n'); line != "ready\n" {
		rest, _ := io.ReadAll(reader)
		t.Fatalf("the test has not started:\n%s%s", line, rest)
	}
	return cmd
}

func kill(cmd *exec.Cmd) {
	cmd.Process.Kill()
	cmd.Wait()
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("it never holds that %s", what)
		}
	}
}

func TestSweep(t *testing.T) {
	admin, variable := server(t)
	role := regexp.MustCompile(`tester_\d+`).FindString(variable)
	count := func(query string) (n int) {
		if err := admin.QueryRow(query, role).Scan(&n); err != nil {
			t.Fatal(err)
		}
		return n
	}
	databases := func() int { return count(`SELECT count(*) FROM pg_database WHERE pg_get_userbyid(datdba) = $1`) }
	own := "deliverytest_" + role
	if _, err := admin.Exec("CREATE DATABASE " + own + " OWNER " + role); err != nil {
		t.Fatal(err)
	}
	defer admin.Exec("DROP DATABASE " + own)
	other := child{name: "versionGuard", only: "recorded", dir: t.TempDir(), env: []string{variable, record}}

	hanging := startHanging(t, variable)
	if other.expect(t, ""); databases() != 3 {
		t.Fatalf("%d databases remain, want the user's, and the template and the first run of the running test", databases())
	}
	kill(hanging)
	eventually(t, "its sessions have ended", func() bool { return count(`SELECT count(*) FROM pg_stat_activity WHERE usename = $1`) == 0 })
	if other.expect(t, ""); databases() != 1 {
		t.Errorf("%d databases remain, want only the user's", databases())
	}
}

// TestTemporaryServer checks that a test without the variable has a server, which ends with it even if it is killed.
func TestTemporaryServer(t *testing.T) {
	const unset = "DELIVERYTEST_POSTGRES="
	child{name: "versionGuard", dir: t.TempDir(), env: []string{unset, record}}.expect(t, "")

	hanging := startHanging(t, unset)
	// Its watchdog has the directory as its last argument.
	listing, err := exec.Command("ps", "-A", "-ww", "-o", "ppid=,args=").Output()
	m := regexp.MustCompile(`(?m)^\s*` + strconv.Itoa(hanging.Process.Pid) + ` .* (\S+/deliverytest-postgres-\d+)$`).FindSubmatch(listing)
	if m == nil {
		t.Fatalf("no watchdog was found: %v\n%s", err, listing)
	}
	dir := string(m[1])
	if _, err := os.Stat(filepath.Join(dir, "data", "postmaster.pid")); err != nil {
		t.Fatal(err)
	}
	kill(hanging)
	eventually(t, "the server and its directory are gone", func() bool {
		listing, _ := exec.Command("ps", "-A", "-ww", "-o", "args=").Output()
		_, err := os.Stat(dir)
		return os.IsNotExist(err) && !strings.Contains(string(listing), dir)
	})
}

// TestStrayClient checks that a passing test says that it has closed a connection.
func TestStrayClient(t *testing.T) {
	_, variable := server(t)
	c := child{name: "strayClient", only: duplicate, dir: t.TempDir(), env: []string{variable}}
	if output := c.expect(t, "", "-test.v"); !strings.Contains(output, "tolerated a connection that was closed, because ") {
		t.Errorf("the log has no note:\n%s", output)
	}
}

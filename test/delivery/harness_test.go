// Package delivery tests the library deliverytest on right and wrong services, with real drivers and a real server.
//
// A test that must fail cannot run in this process. So each case runs as
// TestChild in a copy of this program, and its output is checked.
//
// Only a sample of the cases for programs runs, unless DELIVERYLINT_LONG_TESTS is set, as by make test-all.
package delivery

import (
	"database/sql"
	"flag"
	"fmt"
	"log"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/deliverylint/deliverylint/test/servers"
)

// isLong selects all cases, and the checks that repeat a run or wait for a minute.
var isLong = os.Getenv("DELIVERYLINT_LONG_TESTS") != ""

// A testCase is a test that uses the library.
type testCase struct {
	name string
	test func(*testing.T)
	// only selects subtests, as the part of -run after the name of the test.
	only string
	// fails is a pattern for the output of a test that must fail. It is empty if the test must pass.
	fails string
}

// flawCases have the same verdicts in each dialect.
func flawCases() []testCase {
	return slices.Concat(inboxCases(), orderCases(), relayCases(), uniqueKeyCases())
}

func allCases() []testCase {
	return slices.Concat(flawCases(), resultCases(), compareCases(), acceptCases(), storedCases(), driverCases(), misuseCases(), httpCases(), lateAnswerCases(), quotingCases(), realismCases())
}

// TestMain has more cases run at once than there are processors, since those of programs mostly wait.
func TestMain(m *testing.M) {
	if os.Getenv(caseVariable) == "" {
		var err error
		if scratch, err = os.MkdirTemp("", "delivery"); err != nil {
			log.Fatal(err)
		}
		defer os.RemoveAll(scratch)
		flag.Set("test.parallel", "16")
	}
	m.Run()
}

// scratch is a directory that the tests share.
var scratch string

const caseVariable = "DELIVERY_CASE"

func TestChild(t *testing.T) {
	name := os.Getenv(caseVariable)
	for _, c := range slices.Concat(allCases(), auxiliaryCases(), programCases(), serverCases(), closedCases(), operationCases(), flowCases(), timedCases(), mysqlCases(), redisCases(), verdictCases(), secretCases(), firstTestCases(), concurrencyCases(), parcelsCases(), redisQueueCases(), sqsCases(), mailCases(), []testCase{orphans, masked, sealedBody, noDatabase, tenStatements(10), tenStatements(100)}) {
		if c.name == name {
			t.Cleanup(func() { checkGoroutines(t) })
			c.test(t)
			return
		}
	}
	if name != "" {
		t.Fatalf("there is no case %s", name)
	}
}

// checkGoroutines fails if a goroutine of the library or of a driver stays.
func checkGoroutines(t *testing.T) {
	left := regexp.MustCompile(`deliverytest[./]|database/sql|jackc|lib/pq|go-sql-driver`)
	for deadline := time.Now().Add(20 * time.Second); ; time.Sleep(10 * time.Millisecond) {
		stacks := make([]byte, 1<<20)
		_, others, _ := strings.Cut(string(stacks[:runtime.Stack(stacks, true)]), "\n\n")
		if !left.MatchString(others) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("LEAK:\n%s", others)
		}
	}
}

// A child is a run of one case.
type child struct {
	name, only, dir string
	env             []string
}

func (c child) command(flags ...string) *exec.Cmd {
	program, _ := os.Executable()
	cmd := exec.Command(program, append([]string{"-test.run", strings.TrimSuffix("^TestChild$/"+c.only, "/"), "-test.timeout", "5m"}, flags...)...)
	cmd.Dir, cmd.Env = c.dir, slices.Concat(os.Environ(), []string{caseVariable + "=" + c.name, "DELIVERYTEST_RECORD="}, c.env)
	return cmd
}

// expect runs c, and checks that it passes, or that it fails with output that matches the pattern fails.
func (c child) expect(t *testing.T, fails string, flags ...string) string {
	t.Helper()
	bytes, err := c.command(flags...).CombinedOutput()
	output := string(bytes)
	switch {
	case strings.Contains(output, "LEAK"), strings.Contains(output, "DATA RACE"), strings.Contains(output, "no tests to run"):
		t.Errorf("the test is not clean:\n%s", output)
	case fails == "" && err != nil:
		t.Errorf("the test fails:\n%s", output)
	case fails != "" && (err == nil || !regexp.MustCompile("(?s)"+fails).MatchString(output)):
		t.Errorf("want a failure with %q, got %v:\n%s", fails, err, output)
	default:
		t.Log(output)
	}
	return output
}

const record = "DELIVERYTEST_RECORD=1"

// server returns the administrator's pool, and the variable for a new role that has a password and may only create databases.
func server(t *testing.T) (admin *sql.DB, variable string) {
	t.Helper()
	address := servers.Postgres(t, "max_connections=1000")
	if address == "" {
		t.Skip("no PostgreSQL")
	}
	admin, err := sql.Open("postgres", address)
	if err != nil {
		t.Fatal(err)
	}
	role := fmt.Sprintf("tester_%d", time.Now().UnixNano())
	if _, err := admin.Exec("CREATE ROLE " + role + " LOGIN CREATEDB PASSWORD 'a b@c'"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _, err := admin.Exec("DROP ROLE " + role); err != nil {
			t.Errorf("a database was left: %v", err)
		}
		admin.Close()
	})
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	u.User = url.UserPassword(role, "a b@c")
	return admin, "DELIVERYTEST_POSTGRES=" + u.String()
}

var rounds = flag.Int("rounds", 1, "run each case this many times")

func TestCases(t *testing.T) {
	_, variable := server(t)
	runCases(t, allCases(), true, variable)
}

// runCases runs each case as a subtest, with the given variables.
// If rereads is set, a case that passes runs again, to be compared with the file that it has recorded.
func runCases(t *testing.T, cases []testCase, rereads bool, env ...string) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			run := child{name: c.name, only: c.only, dir: t.TempDir(), env: append([]string{record}, env...)}
			first := failedTests(run.expect(t, c.fails))
			if c.fails == "" && c.only == "" { // the next execution has other times and IDs
				run.env = env
				if *rounds == 1 && rereads {
					run.only = "recorded"
					run.expect(t, "")
				}
			}
			for range *rounds - 1 {
				if failed := failedTests(run.expect(t, c.fails)); !slices.Equal(failed, first) {
					t.Errorf("first %q failed, and now %q", first, failed)
				}
			}
		})
	}
}

// named returns the cases with the given names, in that order.
func named(t *testing.T, cases []testCase, names ...string) (chosen []testCase) {
	t.Helper()
	for _, name := range names {
		i := slices.IndexFunc(cases, func(c testCase) bool { return c.name == name })
		if i < 0 {
			t.Fatalf("there is no case %s", name)
		}
		chosen = append(chosen, cases[i])
	}
	return chosen
}

func failedTests(output string) []string {
	return regexp.MustCompile(`--- FAIL: \S+`).FindAllString(output, -1)
}

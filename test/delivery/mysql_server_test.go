package delivery

import (
	"database/sql"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/deliverylint/deliverylint/test/servers"
)

// This file tests how the library finds MySQL or MariaDB, and what it leaves there.

const mysqlVariable = "DELIVERYTEST_MYSQL"

// serve returns the variables that lead to a server. With MySQL, that is a named one, whose user has a
// password and only the rights that the manual names. MariaDB starts so fast that each case has a temporary one.
func (d dialect) serve(t *testing.T) []string {
	t.Helper()
	if d == mySQL {
		admin, address := mysqlServer(t)
		administer(t, admin, grantDatabases+grantProcess)
		return []string{mysqlVariable + "=tester:a b@c@tcp(" + address + ")/"}
	}
	return []string{mysqlVariable + "=", pathToMariaDB(t)}
}

// pathToMariaDB returns a variable PATH in which no other server comes before it.
func pathToMariaDB(t testing.TB) string {
	for _, name := range []string{"mariadbd", "/usr/sbin/mariadbd"} {
		if program, err := exec.LookPath(name); err == nil {
			dir := t.TempDir()
			if err := os.Symlink(program, filepath.Join(dir, "mariadbd")); err != nil {
				t.Fatal(err)
			}
			return "PATH=" + dir + string(filepath.ListSeparator) + os.Getenv("PATH")
		}
	}
	t.Skip("no MariaDB")
	return ""
}

const (
	grantDatabases = "GRANT ALL ON `deliverytest\\_%`.* TO tester;"
	grantProcess   = "GRANT PROCESS ON *.* TO tester;"
)

// mysqlServer returns the administrator's DSN and the address of a new server, on which the user tester has no rights.
func mysqlServer(t *testing.T) (admin, address string) {
	t.Helper()
	if address = servers.MySQL(t); address == "" {
		t.Skip("no MySQL")
	}
	admin = "root@tcp(" + address + ")/"
	administer(t, admin, "SET GLOBAL max_connections = 1000, character_set_server = utf8mb4; CREATE USER tester IDENTIFIED BY 'a b@c'")
	return admin, address
}

func administer(t *testing.T, dsn, statements string) {
	t.Helper()
	db, err := sql.Open("mysql", dsn+"?multiStatements=true")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec(statements); err != nil {
		t.Fatal(err)
	}
}

func TestNamedMySQL(t *testing.T) {
	t.Parallel()
	admin, address := mysqlServer(t)
	expect := func(dsn, fails string) {
		t.Helper()
		c := child{name: "versionGuard", only: "recorded", dir: t.TempDir(), env: []string{dialectVariable + "=" + string(mySQL), mysqlVariable + "=" + dsn, record}}
		if output := c.expect(t, fails); strings.Contains(output, "a b@c") {
			t.Errorf("the output has the password:\n%s", output)
		}
	}
	dsn := "tester:a b@c@tcp(" + address + ")/"
	expect("mysql://tester:a b@c@"+address+"/", `must have the form LOGIN@tcp\(HOST:PORT\)/, where LOGIN is USER:PASSWORD`)
	expect(dsn+"?tls=true", "TLS, which is not supported")
	expect("other"+dsn, "cannot connect to MySQL at "+address+".*Access denied")
	expect(dsn, `run GRANT PROCESS ON \*\.\* TO 'tester'@'%'`)
	administer(t, admin, grantProcess)
	expect(dsn, regexp.QuoteMeta("run GRANT ALL ON `deliverytest\\_%`.* TO 'tester'@'%'"))
	administer(t, admin, grantDatabases+"CREATE DATABASE deliverytest_0123456789abcdef_1; CREATE DATABASE deliverytest_mine")
	expect(dsn, "")

	db, err := sql.Open("mysql", dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var left string
	if err := db.QueryRow("SELECT group_concat(schema_name) FROM information_schema.schemata WHERE schema_name LIKE 'delivery%'").Scan(&left); left != "deliverytest_mine" {
		t.Errorf("the databases %s remain: %v", left, err)
	}
}

// TestTemporaryMySQL checks that a test without the variable has a server, which ends with it even if it is killed.
func TestTemporaryMySQL(t *testing.T) {
	t.Parallel()
	if _, err := exec.LookPath("mysqld"); err != nil {
		t.Skip("no mysqld")
	}
	hanging := startHanging(t, dialectVariable+"="+string(mySQL), mysqlVariable+"=")
	listing, err := exec.Command("ps", "-A", "-ww", "-o", "ppid=,args=").Output()
	m := regexp.MustCompile(`(?m)^\s*` + strconv.Itoa(hanging.Process.Pid) + ` .* --datadir=(\S+/deliverytest-mysql-\d+)/data `).FindSubmatch(listing)
	if m == nil {
		t.Fatalf("no server was found: %v\n%s", err, listing)
	}
	dir := string(m[1])
	if _, err := os.Stat(filepath.Join(dir, "socket")); err != nil {
		t.Fatal(err)
	}
	kill(hanging)
	eventually(t, "the server and its directory are gone", func() bool {
		listing, _ := exec.Command("ps", "-A", "-ww", "-o", "args=").Output()
		_, err := os.Stat(dir)
		return os.IsNotExist(err) && !strings.Contains(string(listing), dir)
	})
}

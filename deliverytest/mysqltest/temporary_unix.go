//go:build unix

package mysqltest

import (
	"database/sql"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/temporary"
)

// This file starts a server that ends with the test program.

// installed lists where packages put the server, if not in PATH.
var installed = []string{
	"/usr/sbin", "/usr/libexec", "/usr/local/mysql/bin", "/usr/local/libexec",
	"/opt/homebrew/opt/mysql*/bin", "/opt/homebrew/opt/mariadb*/bin", "/usr/local/opt/mysql*/bin", "/usr/local/opt/mariadb*/bin",
}

// The settings leave out all that makes data last. They have the character set and the zone of the official images.
// A server ignores one with "loose" that it does not know.
var (
	settings = []string{
		"--skip-networking", "--max-connections=500", "--character-set-server=utf8mb4", "--default-time-zone=+00:00",
		"--skip-log-bin", "--performance-schema=OFF", "--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=OFF",
		"--innodb-file-per-table=OFF", "--innodb-stats-persistent=OFF", "--loose-innodb-use-native-aio=OFF",
	}
	settingsOf = map[flavor][]string{
		mySQL: {
			"--loose-mysqlx=OFF", "--event-scheduler=OFF", "--innodb-flush-method=nosync", "--loose-innodb-redo-log-capacity=64M", "--loose-innodb-log-writer-threads=OFF",
			"--loose-auto-generate-certs=OFF", "--loose-sha256-password-auto-generate-rsa-keys=OFF", "--loose-caching-sha2-password-auto-generate-rsa-keys=OFF",
		},
		mariaDB: {"--skip-grant-tables", "--loose-debug-no-sync", "--loose-innodb-flush-method=nosync", "--innodb-log-file-size=32M", "--loose-skip-ssl"},
	}
)

// startTemporary returns the DSN of a new server.
func startTemporary() (string, error) {
	program := findProgram("mysqld", "mariadbd")
	if program == "" {
		return "", errors.New("neither mysqld nor mariadbd was found, and " + variable + " is not set. " + howToStart)
	}
	return startProgram(program)
}

func startProgram(program string) (string, error) {
	account, _ := temporary.Unprivileged("mysql")
	version, err := account.Command(program, "--no-defaults", "--version").CombinedOutput()
	if err != nil { // only the present user may be able to reach it
		account = temporary.Account{}
		if version, err = account.Command(program, "--no-defaults", "--version").CombinedOutput(); err != nil {
			return "", fmt.Errorf("%s: %w\n%s%s", program, err, version, howToStart)
		}
	}
	dir, err := account.NewHome("mysql", "sleep 1", program) // the server is killed meanwhile
	if err != nil {
		return "", err
	}
	t := &temporaryServer{account, program, dir, flavorOf(string(version))}
	if err := t.start(); err != nil {
		logged, _ := os.ReadFile(t.path("log"))
		return "", fmt.Errorf("%s: %w\n%s%s", program, err, logged, howToStart)
	}
	return t.dsn(), nil
}

// findProgram returns the path of the first one with any of the given names, or "".
func findProgram(names ...string) string {
	for _, dir := range slices.Concat(filepath.SplitList(os.Getenv("PATH")), installed) {
		for _, name := range names {
			found, _ := filepath.Glob(filepath.Join(dir, name))
			if len(found) == 0 || !filepath.IsAbs(dir) {
				continue
			}
			if path, err := exec.LookPath(slices.Max(found)); err == nil {
				if path, err = filepath.EvalSymlinks(path); err == nil { // it looks for its files beside itself
					return path
				}
			}
		}
	}
	return ""
}

type temporaryServer struct {
	account      temporary.Account
	program, dir string
	flavor       flavor
}

func (t *temporaryServer) path(name string) string { return filepath.Join(t.dir, name) }

func (t *temporaryServer) dsn() string { return "root@unix(" + t.path("socket") + ")/" }

func (t *temporaryServer) run(more ...string) (temporary.Process, error) {
	args := slices.Concat([]string{
		"--no-defaults", "--datadir=" + t.path("data"), "--tmpdir=" + t.dir, "--socket=" + t.path("socket"),
		"--pid-file=" + t.path("pid"), "--secure-file-priv=" + t.dir,
	}, settings, settingsOf[t.flavor], more)
	if t.account == (temporary.Account{}) && os.Geteuid() == 0 {
		args = append(args, "--user=root")
	}
	return t.account.Start(t.path("log"), t.program, args...)
}

func (t *temporaryServer) start() error {
	if err := t.initialize(); err != nil {
		return err
	}
	server, err := t.run()
	if err != nil {
		return err
	}
	for began := time.Now(); !t.greets(); time.Sleep(10 * time.Millisecond) {
		if server.HasEnded() || time.Since(began) > 2*time.Minute {
			return errors.New("the server does not start")
		}
	}
	if t.flavor == mariaDB {
		return t.allowRoutines()
	}
	return nil
}

func (t *temporaryServer) initialize() error {
	if t.flavor == mariaDB { // it starts on an empty directory, and its script needs programs that the server comes without
		return t.account.Command("mkdir", t.path("data")).Run()
	}
	p, err := t.run("--initialize-insecure")
	if err != nil {
		return err
	}
	return p.Wait()
}

func (t *temporaryServer) greets() bool {
	conn, err := net.Dial("unix", t.path("socket"))
	if err != nil {
		return false
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Minute))
	_, err = readGreeting(conn)
	return err == nil
}

var routineTable = regexp.MustCompile(`(?m)^CREATE TABLE IF NOT EXISTS proc .*;`)

// allowRoutines creates the only table of its own that MariaDB needs, as the script for a new server has it.
func (t *temporaryServer) allowRoutines() error {
	db, err := sql.Open("mysql", t.dsn()+"?multiStatements=true")
	if err != nil {
		return err
	}
	defer db.Close()
	var charsets string
	if err := db.QueryRow("SELECT @@character_sets_dir").Scan(&charsets); err != nil {
		return err
	}
	scripts, _ := filepath.Glob(filepath.Join(charsets, "..", "m*_system_tables.sql"))
	for _, name := range scripts {
		if script, _ := os.ReadFile(name); routineTable.Match(script) {
			_, err := db.Exec("CREATE DATABASE mysql; USE mysql; SET sql_mode = ''; " + string(routineTable.Find(script)))
			return err
		}
	}
	return fmt.Errorf("its script for the system tables is not beside %s", charsets)
}

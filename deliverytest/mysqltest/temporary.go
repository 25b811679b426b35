package mysqltest

import (
	"database/sql"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/temporary"
)

// This file starts a temporary MySQL or MariaDB server for a test binary that is not given a
// server.

// installed lists glob patterns for the directories outside PATH in which packages install mysqld
// or mariadbd.
var installed = []string{
	"/usr/sbin", "/usr/libexec", "/usr/local/mysql/bin", "/usr/local/libexec",
	"/opt/homebrew/opt/mysql*/bin", "/opt/homebrew/opt/mariadb*/bin", "/usr/local/opt/mysql*/bin", "/usr/local/opt/mariadb*/bin",
}

var (
	// settings holds the command line options of each temporary server. They turn off TCP and
	// durability, and set the character set and the time zone of the official Docker images. None
	// of them may make the server refuse SQL that it accepts at its defaults. A server ignores an
	// unknown option that starts with --loose.
	settings = []string{
		"--skip-networking", "--max-connections=500", "--character-set-server=utf8mb4", "--default-time-zone=+00:00",
		"--skip-log-bin", "--performance-schema=OFF", "--innodb-flush-log-at-trx-commit=0", "--innodb-doublewrite=OFF",
		"--innodb-stats-persistent=OFF", "--loose-innodb-use-native-aio=OFF",
	}
	// settingsOf holds the further command line options that only MySQL or only MariaDB gets.
	settingsOf = map[flavor][]string{
		mySQL: {
			"--loose-mysqlx=OFF", "--event-scheduler=OFF", "--innodb-flush-method=nosync", "--loose-innodb-redo-log-capacity=64M", "--loose-innodb-log-writer-threads=OFF",
			"--loose-auto-generate-certs=OFF", "--loose-sha256-password-auto-generate-rsa-keys=OFF", "--loose-caching-sha2-password-auto-generate-rsa-keys=OFF",
		},
		mariaDB: {"--loose-debug-no-sync", "--loose-innodb-flush-method=nosync", "--innodb-log-file-size=32M", "--loose-skip-ssl"},
	}
)

// startTemporary starts a server that ends with the test binary, and returns its DSN.
func startTemporary() (string, error) {
	if !temporary.HasUnixSockets {
		return "", errors.New("on this system, the tests need a running server. " + howToStart)
	}
	program := temporary.Find(installed, "mysqld", "mariadbd")
	if program == "" {
		return "", errors.New("neither mysqld nor mariadbd was found, and " + variable + " is not set. " + howToStart)
	}
	return startProgram(program)
}

// startProgram starts the given mysqld or mariadbd as a temporary server, and returns its DSN.
func startProgram(program string) (string, error) {
	program, err := filepath.EvalSymlinks(program) // the server looks for its files beside itself
	if err != nil {
		return "", err
	}
	t, err := newTemporaryServer(program, "mysql")
	if err != nil {
		// The account mysql may lack permission to run the program, so try the current user.
		t, err = newTemporaryServer(program, "")
	}
	if err != nil {
		return "", fmt.Errorf("%w\n%s", err, howToStart)
	}
	if err := t.start(); err != nil {
		return "", errors.Join(fmt.Errorf("%w\n%s", err, howToStart), t.Stop())
	}
	return t.dsn(), nil
}

// A temporaryServer is a MySQL or MariaDB server that ends with the test binary.
type temporaryServer struct {
	// Server runs the server's programs in a temporary directory, and removes it afterwards.
	*temporary.Server
	// program is the path of mysqld or mariadbd.
	program string
	// flavor says whether the program is MySQL or MariaDB.
	flavor flavor
	// isRoot is true if the server runs as root, in which case it needs the option --user=root.
	isRoot bool
}

// newTemporaryServer creates the directory of a server, and asks the program for its version. user
// is the account that runs the program in place of root, or "" for the current user.
func newTemporaryServer(program, user string) (*temporaryServer, error) {
	server, err := temporary.New(temporary.Config{Kind: "mysql", User: user})
	if err != nil {
		return nil, err
	}
	version, err := server.Run(program, "--no-defaults", "--version")
	if err != nil {
		return nil, errors.Join(err, server.Stop())
	}
	return &temporaryServer{Server: server, program: program, flavor: flavorOf(version), isRoot: user == "" && os.Geteuid() == 0}, nil
}

// dsn returns the DSN with which the user root connects to the server's Unix socket.
func (t *temporaryServer) dsn() string { return "root@unix(" + t.Path("socket") + ")/" }

// options returns the command line options of the server.
func (t *temporaryServer) options() []string {
	options := slices.Concat([]string{
		"--no-defaults", "--datadir=" + t.Path("data"), "--tmpdir=" + t.Dir(), "--socket=" + t.Path("socket"),
		"--pid-file=" + t.Path("pid"), "--secure-file-priv=" + t.Dir(),
	}, settings, settingsOf[t.flavor])
	if t.isRoot {
		options = append(options, "--user=root")
	}
	return options
}

// start creates the server's data directory, starts the server, and returns when it can be used.
func (t *temporaryServer) start() error {
	if err := t.initialize(); err != nil {
		return err
	}
	if err := t.Start(t.greets, t.program, t.options()...); err != nil {
		return err
	}
	return t.loadZones()
}

// initialize creates the server's data directory, with its system tables and a user root without a
// password.
func (t *temporaryServer) initialize() error {
	if t.flavor == mySQL {
		_, err := t.Run(t.program, append(t.options(), "--initialize-insecure")...)
		return err
	}
	// Do what MariaDB's installation script does, which needs programs that the server's package
	// lacks. The shell makes the directory, so that it belongs to the server's user.
	script, err := t.systemTables()
	if err == nil {
		err = os.WriteFile(t.Path("bootstrap.sql"), script, 0o600)
	}
	if err == nil {
		err = os.Chmod(t.Path("bootstrap.sql"), 0o644) // whatever the umask is
	}
	if err == nil {
		shell := []string{"-c", `mkdir data && exec "$@" --bootstrap <bootstrap.sql`, "sh", t.program}
		_, err = t.Run("/bin/sh", append(shell, t.options()...)...)
	}
	return err
}

// charsetsDir matches the line in MariaDB's help that names the directory of its character sets.
var charsetsDir = regexp.MustCompile(`(?m)^character-sets-dir +(.+)$`)

// systemTables returns the SQL that creates MariaDB's system schemas. It comes from the scripts that
// are installed with the server, beside its character sets.
func (t *temporaryServer) systemTables() ([]byte, error) {
	help, err := t.Run(t.program, append(t.options(), "--help", "--verbose")...)
	found := charsetsDir.FindStringSubmatch(help)
	if found == nil {
		return nil, errors.Join(fmt.Errorf("%s does not say where its scripts are", t.program), err)
	}
	dir := filepath.Join(strings.TrimSpace(found[1]), "..")
	sql := []byte("CREATE DATABASE mysql;\nUSE mysql;\nSET @auth_root_socket = NULL;\n")
	for i, name := range []string{"system_tables", "performance_tables", "system_tables_data", "sys_schema"} {
		scripts, _ := filepath.Glob(filepath.Join(dir, "m*_"+name+".sql"))
		if scripts == nil && i == 0 {
			return nil, fmt.Errorf("the script that creates MariaDB's system tables was not found in %s", dir)
		}
		for _, path := range scripts[:min(len(scripts), 1)] { // an old release has no schema sys
			script, err := os.ReadFile(path)
			if err != nil {
				return nil, err
			}
			sql = append(sql, script...)
		}
	}
	return sql, nil
}

// greets reports whether the server is ready, which means that it sends its handshake packet to a
// new connection.
func (t *temporaryServer) greets() bool {
	conn, err := net.Dial("unix", t.Path("socket"))
	if err != nil {
		return false
	}
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(time.Minute))
	_, err = readGreeting(conn)
	return err == nil
}

// loadZones fills the server's time zone tables, so that it knows zones by name.
func (t *temporaryServer) loadZones() error {
	db, err := sql.Open("mysql", t.dsn()+"?multiStatements=true")
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.Exec(strings.Join(zoneStatements(), ";")); err != nil {
		return fmt.Errorf("loading the time zones: %w", err)
	}
	return nil
}

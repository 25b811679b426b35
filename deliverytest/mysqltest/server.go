package mysqltest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// variable names the environment variable that holds the DSN of a server.
const variable = "DELIVERYTEST_MYSQL"

// howToStart ends the error for a machine without a server.
const howToStart = `Install MySQL or MariaDB (on Debian, mariadb-server-core is enough), or start it with

	docker run -d --rm -p 127.0.0.1:3307:3306 -e MYSQL_ROOT_PASSWORD=test --tmpfs /var/lib/mysql mysql:8.4 --skip-log-bin

and set ` + variable + `='root:test@tcp(127.0.0.1:3307)/'`

// A flavor is the product of a server, by its name.
type flavor string

const (
	mySQL   flavor = "MySQL"
	mariaDB flavor = "MariaDB"
)

func flavorOf(version string) flavor {
	if strings.Contains(version, string(mariaDB)) {
		return mariaDB
	}
	return mySQL
}

// A server is one test's connection to MySQL or MariaDB.
//
// The names of its databases start with a random prefix, which is also the name of a lock
// that it holds. So a database whose prefix is a free lock was left by a killed test.
type server struct {
	config    *mysql.Config
	flavor    flavor
	databases *testdb.Registry
	// opened is a time after the test has made its messages.
	opened time.Time
	// admin has no default database, and presence holds the lock.
	admin    *sql.DB
	presence *sql.Conn
	// proxied has the ID of each session that a proxy has opened as a key.
	proxied sync.Map
	census  census
}

// temporaryDSN is that of the server which the tests of a program share.
var temporaryDSN = sync.OnceValues(startTemporary)

// adminMode takes any row that a service has stored, and keeps its ID.
const adminMode = "'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'"

// open connects to the server that [variable] names, or else to a temporary one,
// and drops the databases that killed tests have left there.
func open() (_ *server, err error) {
	s := &server{opened: time.Now()}
	dsn := os.Getenv(variable)
	if dsn == "" {
		if dsn, err = temporaryDSN(); err != nil {
			return nil, err
		}
	}
	s.config, err = parse(dsn)
	if err != nil {
		return nil, fmt.Errorf("%s %w", variable, err)
	}
	s.databases, err = testdb.NewRegistry(s.drop)
	if err != nil {
		return nil, err
	}
	config := s.config.Clone()
	config.MultiStatements = true
	config.InterpolateParams = true
	config.Params = map[string]string{
		"sql_mode": adminMode, "time_zone": "'+00:00'", "autocommit": "1", "foreign_key_checks": "0", "sql_quote_show_create": "1",
		"lock_wait_timeout": "30", "innodb_lock_wait_timeout": "30", "wait_timeout": "86400",
	}
	s.admin, err = connect(config)
	if err != nil {
		return nil, err
	}
	s.admin.SetMaxOpenConns(10)
	s.admin.SetMaxIdleConns(10)
	s.presence, err = s.admin.Conn(context.Background())
	if err != nil {
		s.admin.Close()
		return nil, fmt.Errorf("cannot connect to MySQL at %s: %w", s.config.Addr, err)
	}
	if err := s.prepare(); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

func (s *server) prepare() error {
	var version string
	if err := s.presence.QueryRowContext(context.Background(), "SELECT VERSION(), GET_LOCK(?, 0)", s.databases.Prefix).Scan(&version, new(int)); err != nil {
		return err
	}
	s.flavor = flavorOf(version)
	if _, err := s.innoDBStatus(); hasCode(err, errNeedsRight) {
		return fmt.Errorf("the test cannot see which session waits for a lock: %w; run GRANT PROCESS ON *.* TO %s", err, s.account())
	} else if err != nil {
		return err
	}
	return s.sweep()
}

// account returns the user as GRANT takes it.
func (s *server) account() string {
	account := s.config.User + "@%"
	_ = s.admin.QueryRow("SELECT CURRENT_USER()").Scan(&account) // it only improves a hint
	at := strings.LastIndexByte(account, '@')
	return "'" + account[:at] + "'@'" + account[at+1:] + "'"
}

// parse reads a DSN, and keeps only what it takes to log in. Its errors do not quote it, since it may hold a password.
func parse(dsn string) (*mysql.Config, error) {
	given, err := mysql.ParseDSN(dsn)
	if err != nil || !slices.Contains([]string{"tcp", "tcp4", "tcp6", "unix"}, given.Net) ||
		given.User == "mysql" && strings.HasPrefix(given.Passwd, "//") {
		return nil, errors.New("must have the form USER:PASSWORD@tcp(HOST:PORT)/")
	}
	if !slices.Contains([]string{"", "false", "preferred"}, given.TLSConfig) {
		return nil, errors.New("asks for TLS, which is not supported: the tests must read the statements")
	}
	config := mysql.NewConfig()
	config.User = given.User
	config.Passwd = given.Passwd
	config.Net = given.Net
	config.Addr = given.Addr
	config.AllowCleartextPasswords = given.AllowCleartextPasswords
	config.ServerPubKey = given.ServerPubKey
	config.Timeout = 30 * time.Second
	return config, nil
}

func (s *server) sweep() error {
	found, err := texts(s.admin, "SHOW DATABASES")
	for _, row := range found {
		var isLeft bool
		prefix := testdb.PrefixOf(row[0])
		if prefix != "" && s.admin.QueryRow("SELECT IS_FREE_LOCK(?)", prefix).Scan(&isLeft) == nil && isLeft {
			_ = s.drop(row[0]) // another test may be sweeping too, and a later one will try again
		}
	}
	return err
}

func (s *server) drop(name string) error {
	_, err := s.admin.Exec("DROP DATABASE IF EXISTS " + name)
	return err
}

func (s *server) close() error {
	return errors.Join(s.databases.Wait(), s.presence.Close(), s.admin.Close())
}

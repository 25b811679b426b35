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

// variable names the environment variable in which a user can give the DSN of a running MySQL or
// MariaDB server.
const variable = "DELIVERYTEST_MYSQL"

// howToStart is the advice that ends the error message when no MySQL or MariaDB server can be
// started.
const howToStart = `Install MySQL or MariaDB (on Debian, mariadb-server-core is enough), or start it with

	docker run -d --rm -p 127.0.0.1:3307:3306 -e MYSQL_ROOT_PASSWORD=test --tmpfs /var/lib/mysql mysql:8.4 --skip-log-bin

and set ` + variable + `='root:test@tcp(127.0.0.1:3307)/'`

// A flavor says whether a server is MySQL or MariaDB. Its value is the name to show in messages.
type flavor string

const (
	// mySQL stands for a MySQL server, and for any other server that is not MariaDB.
	mySQL flavor = "MySQL"
	// mariaDB stands for a MariaDB server.
	mariaDB flavor = "MariaDB"
)

// flavorOf returns whether a server is MySQL or MariaDB, given the output of VERSION() or of mysqld
// --version.
func flavorOf(version string) flavor {
	if strings.Contains(version, string(mariaDB)) {
		return mariaDB
	}
	return mySQL
}

// A server is one test's connection to a MySQL or MariaDB server, on which the test creates its
// databases.
//
// The names of the test's databases start with a random prefix, and the test holds a named lock
// with the same name. So if the lock for the prefix of a database is free, a killed test has left
// that database behind.
type server struct {
	// config holds the server's address and the test's credentials.
	config *mysql.Config
	// flavor says whether the server is MySQL or MariaDB.
	flavor flavor
	// databases names and drops the test's databases.
	databases *testdb.Registry
	// opened is the time just before the test connected to the server. The test has built its
	// messages by then, so any result of time.Now in a message is earlier than opened.
	opened time.Time
	// admin is the library's own connection pool. Its connections have no default database.
	admin *sql.DB
	// locks is a second pool like admin, which only asks for the server's locks. A race cannot go on
	// without that answer, and admin may be busy for a long time with the databases of other runs.
	locks *sql.DB
	// presence is a connection that stays open while the test runs, and holds the named lock which
	// shows other tests that this test's databases are in use.
	presence *sql.Conn
	// proxied has a key for the [sessionID] of each session that any proxy has opened.
	proxied sync.Map
	// census caches which sessions wait for a row lock.
	census census
}

// temporaryDSN returns the DSN of the temporary server that all tests in the test binary share. The
// first call starts that server.
var temporaryDSN = sync.OnceValues(startTemporary)

// adminMode is the SQL mode of the library's own connections, as an SQL literal. The mode lets them
// copy any row that a service has stored, even a row with an invalid date or with the ID 0.
const adminMode = "'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'"

// open connects to the server that the environment variable DELIVERYTEST_MYSQL names, or else to a
// temporary server. It drops the databases that killed tests have left on the server.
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
	s.locks, err = connect(config)
	if err != nil {
		s.admin.Close()
		return nil, err
	}
	s.locks.SetMaxOpenConns(2)
	s.presence, err = s.admin.Conn(context.Background())
	if err != nil {
		s.admin.Close()
		s.locks.Close()
		return nil, fmt.Errorf("cannot connect to MySQL at %s: %w", s.config.Addr, err)
	}
	if err := s.prepare(); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

// prepare takes the lock that marks the test's databases as in use, and finds out whether the
// server is MySQL or MariaDB. It checks that the user has the privilege PROCESS, and drops the
// databases that killed tests have left.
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

// account returns the test's user in the form 'user'@'host', for a GRANT statement that an error
// message suggests.
func (s *server) account() string {
	account := s.config.User + "@%"
	// If the query fails, the configured user with the host % is good enough for an error message.
	_ = s.admin.QueryRow("SELECT CURRENT_USER()").Scan(&account)
	at := strings.LastIndexByte(account, '@')
	return "'" + account[:at] + "'@'" + account[at+1:] + "'"
}

// parse returns the address and the login settings in a DSN, and discards the DSN's other options.
// Its errors do not quote the DSN, which may hold a password.
func parse(dsn string) (*mysql.Config, error) {
	given, err := mysql.ParseDSN(dsn)
	if err != nil || !slices.Contains([]string{"tcp", "tcp4", "tcp6", "unix"}, given.Net) ||
		given.User == "mysql" && strings.HasPrefix(given.Passwd, "//") {
		return nil, errors.New("must have the form LOGIN@tcp(HOST:PORT)/, where LOGIN is USER:PASSWORD")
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

// sweep drops the databases that killed tests have left on the server.
func (s *server) sweep() error {
	found, err := texts(s.admin, "SHOW DATABASES")
	for _, row := range found {
		var isLeft bool
		prefix := testdb.PrefixOf(row[0])
		if prefix != "" && s.admin.QueryRow("SELECT IS_FREE_LOCK(?)", prefix).Scan(&isLeft) == nil && isLeft {
			_ = s.drop(row[0]) // another test may be dropping it too; if not, a later test tries again
		}
	}
	return err
}

// drop drops the named database, if it exists.
func (s *server) drop(name string) error {
	_, err := s.admin.Exec("DROP DATABASE IF EXISTS " + name)
	return err
}

// close waits until the test's databases are dropped, and closes the connections to the server.
func (s *server) close() error {
	return errors.Join(s.databases.Wait(), s.presence.Close(), s.admin.Close(), s.locks.Close())
}

// Package postgres gives each run of a test its own PostgreSQL database, and a
// proxy in front of it that can pause or fail each statement.
package postgres

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/lib/pq"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// Variable names the environment variable in which a user can give the URL of a running PostgreSQL
// server.
const Variable = "DELIVERYTEST_POSTGRES"

// howToStart is the advice that ends the error message when no PostgreSQL server can be started.
const howToStart = `Install PostgreSQL, or start it with

	docker run -d --rm -p 127.0.0.1:5433:5432 -e POSTGRES_PASSWORD=test postgres:17 -c fsync=off

and set ` + Variable + `=postgres://postgres:test@127.0.0.1:5433/postgres`

// New returns the PostgreSQL support for one test, which gives each of the test's runs its own
// database. It connects to a server, or starts a server, only when the first database is needed.
func New() *op.Database {
	p := &op.Database{Backend: op.Backend{Port: 5432}, URL: urlOf, Connect: connect}
	op.OnServer(p, open, func(s *server) (op.Server, error) { return s.create("") }, (*server).close)
	if s, err := parse(os.Getenv(Variable)); err == nil {
		p.Password, _ = s.url.User.Password()
	}
	return p
}

// A server is one test's connection to a PostgreSQL server, on which the test creates its
// databases.
//
// The names of the test's databases start with a random prefix, which is also the application name
// of the test's own sessions. So if no session has the prefix of a database as its application
// name, a test that has ended has left that database behind.
type server struct {
	// url is the URL with which the library connects to the server. It includes the password.
	url *url.URL
	// network is "tcp" or "unix".
	network string
	// address is the host and port, or the path of the socket, that a proxy dials.
	address string
	// databases names and drops the test's databases.
	databases *testdb.Registry
	// isTemporary is true if the test binary has started the server, so that nobody else uses it.
	isTemporary bool
	// searchPath is the server's default search_path. The library's own sessions keep it, whatever
	// a migration sets, because the table names in a snapshot depend on it.
	searchPath string
	// copiesFiles is true if CREATE DATABASE is to use the strategy FILE_COPY; see [prefersFileCopy].
	copiesFiles bool
	// admin is a connection pool for the database in url. It creates and drops the other databases.
	admin *sql.DB
	// presence is a session that stays open while the test runs, to show other tests that this
	// test's databases are in use. It also holds the advisory lock on roles.
	presence *sql.Conn
	// sweeping counts the goroutines that drop the databases which other tests have left.
	sweeping sync.WaitGroup

	// mu guards usesRoles.
	mu sync.Mutex
	// usesRoles is true once the test holds the advisory lock on roles; see [server.useRoles].
	usesRoles bool
}

// temporaryURL returns the URL of the temporary server that all tests in the test binary share. The
// first call starts that server.
var temporaryURL = sync.OnceValues(startTemporary)

// open connects to the server that the environment variable [Variable] names, or else to a
// temporary server. It drops the databases and roles that other tests have left on the server.
func open() (*server, error) {
	address := os.Getenv(Variable)
	if address == "" {
		var err error
		if address, err = temporaryURL(); err != nil {
			return nil, err
		}
	}
	s, err := parse(address)
	if err != nil {
		return nil, fmt.Errorf("%s %w", Variable, err)
	}
	s.databases, err = testdb.NewRegistry(s.drop)
	if err != nil {
		return nil, err
	}
	s.isTemporary = os.Getenv(Variable) == ""
	s.admin, err = s.connect(strings.TrimPrefix(s.url.Path, "/"))
	if err != nil {
		return nil, err
	}
	s.admin.SetMaxOpenConns(8)
	s.admin.SetMaxIdleConns(8)
	s.presence, err = s.admin.Conn(context.Background())
	if err != nil {
		s.admin.Close()
		return nil, fmt.Errorf("cannot connect to PostgreSQL at %s: %w", s.address, err)
	}
	_, err = s.admin.Exec(advanceTransactions)
	err = cmp.Or(err,
		s.admin.QueryRow("SHOW search_path").Scan(&s.searchPath),
		s.admin.QueryRow(prefersFileCopy).Scan(&s.copiesFiles),
		s.sweep())
	if err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

// prefersFileCopy is the query that reports whether the strategy FILE_COPY creates a database faster
// than the default of PostgreSQL 15 and later, which writes each page to the log. FILE_COPY needs half
// the processor time, but forces two checkpoints, which are only cheap without fsync.
const prefersFileCopy = `SELECT current_setting('server_version_num')::int >= 150000 AND NOT current_setting('fsync')::bool`

// advanceTransactions is the statement that raises a new server's transaction ID to 2,000, as on a
// server that has run for a while. A service may store transaction IDs, and the library does not
// recognize a small number as a generated value.
const advanceTransactions = `DO $$ BEGIN WHILE txid_current() < 2000 LOOP SET LOCAL synchronous_commit = off; COMMIT; END LOOP; END $$`

// parse returns a server that is not yet connected, for a postgres:// URL. Its errors do not quote
// the URL, which may hold a password.
func parse(address string) (*server, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" {
		return nil, errors.New("must have the form postgres://LOGIN@HOST:PORT/DATABASE, where LOGIN is USER:PASSWORD")
	}
	query := u.Query()
	if mode := query.Get("sslmode"); mode == "require" || strings.HasPrefix(mode, "verify") {
		return nil, errors.New("asks for TLS, which is not supported: the tests must read the statements")
	}
	host := cmp.Or(query.Get("host"), u.Hostname(), "localhost")
	port := cmp.Or(query.Get("port"), u.Port(), "5432")
	user := cmp.Or(query.Get("user"), u.User.Username(), os.Getenv("PGUSER"), os.Getenv("USER"), "postgres")
	password, _ := u.User.Password()
	s := &server{network: "tcp", address: net.JoinHostPort(host, port)}
	if strings.HasPrefix(host, "/") {
		s.network = "unix"
		s.address = filepath.Join(host, ".s.PGSQL."+port)
	}
	s.url = &url.URL{
		Scheme:   "postgres",
		User:     url.UserPassword(user, cmp.Or(query.Get("password"), password, os.Getenv("PGPASSWORD"))),
		Path:     cmp.Or(strings.TrimSuffix(u.Path, "/"), "/postgres"),
		RawQuery: url.Values{"host": {host}, "port": {port}, "sslmode": {"disable"}, "connect_timeout": {"30"}}.Encode(),
	}
	return s, nil
}

// connect returns a connection pool for the named database that does not go through a proxy.
func (s *server) connect(database string) (*sql.DB, error) {
	u := *s.url
	u.Path = "/" + database
	u.RawQuery += "&timezone=UTC&statement_timeout=0&application_name=" + s.databases.Prefix
	if s.searchPath != "" {
		u.RawQuery += "&search_path=" + url.QueryEscape(s.searchPath)
	}
	return connect(u.String())
}

// connect returns a connection pool for a postgres:// URL. It does not dial the server yet.
func connect(url string) (*sql.DB, error) {
	connector, err := pq.NewConnector(url)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}

// sweep drops the databases that other tests of the same user have left on the server, and the roles
// that no running test needs. On the temporary server it drops the databases in the background, since
// no role depends on them; see [database.discard].
func (s *server) sweep() error {
	names, err := column[string](s.admin, `
		SELECT datname FROM pg_database d
		WHERE pg_get_userbyid(datdba) = current_user
			AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE application_name = substring(d.datname FROM '(.*)_'))`)
	s.sweeping.Add(1)
	go func() {
		defer s.sweeping.Done()
		for _, name := range names {
			if testdb.PrefixOf(name) != "" {
				_ = s.drop(name) // another test may be dropping it too; if not, a later test tries again
			}
		}
	}()
	if !s.isTemporary {
		s.sweeping.Wait()
	}
	return cmp.Or(err, s.sweepRoles())
}

// drop drops the named database. It uses FORCE, which terminates the database's sessions, only if a
// plain drop has failed, because the test's user may not be allowed to terminate an autovacuum
// worker.
func (s *server) drop(name string) (err error) {
	for _, option := range []string{"", " WITH (FORCE)", ""} {
		if _, err = s.admin.Exec("DROP DATABASE IF EXISTS " + name + option); err == nil {
			break
		}
	}
	return err
}

// close waits until the test's databases are dropped, drops any roles that no other test needs, and
// closes the connections to the server.
func (s *server) close() error {
	err := s.databases.Wait()
	if s.usesRoles {
		err = errors.Join(err, s.sweep())
	}
	s.sweeping.Wait()
	return errors.Join(err, s.presence.Close(), s.admin.Close())
}

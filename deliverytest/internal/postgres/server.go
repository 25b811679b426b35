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

// Variable names the environment variable that holds the URL of a server.
const Variable = "DELIVERYTEST_POSTGRES"

// howToStart ends the error for a machine without a server.
const howToStart = `Install PostgreSQL, or start it with

	docker run -d --rm -p 127.0.0.1:5433:5432 -e POSTGRES_PASSWORD=test postgres:17 -c fsync=off

and set ` + Variable + `=postgres://postgres:test@127.0.0.1:5433/postgres`

// New returns what gives the runs of one test their databases. It looks for PostgreSQL only when the first is needed.
func New() *op.Database {
	p := &op.Database{Backend: op.Backend{Port: 5432}, URL: urlOf, Connect: connect}
	op.OnServer(p, open, func(s *server) (op.Server, error) { return s.create("") }, (*server).close)
	if s, err := parse(os.Getenv(Variable)); err == nil {
		p.Password, _ = s.url.User.Password()
	}
	return p
}

// A server is one test's connection to PostgreSQL.
//
// The names of its databases start with a random prefix, which is also the
// application name of its sessions. So a database whose prefix no session has
// was left by a killed test.
type server struct {
	url              *url.URL
	network, address string
	databases        *testdb.Registry
	isTemporary      bool
	// searchPath is that of its sessions, whatever a migration sets, since the names of tables depend on it.
	searchPath string
	admin      *sql.DB
	// presence keeps one session open.
	presence *sql.Conn

	mu        sync.Mutex
	usesRoles bool
}

// temporaryURL is that of the server which the tests of a program share.
var temporaryURL = sync.OnceValues(startTemporary)

// open connects to the server that [Variable] names, or else to a temporary one,
// and drops the databases and roles that killed tests have left there.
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
	if err := cmp.Or(err, s.admin.QueryRow("SHOW search_path").Scan(&s.searchPath), s.sweep()); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

// advanceTransactions gives a new server the IDs of one that has run for a while. A small number is not taken for a generated one.
const advanceTransactions = `DO $$ BEGIN WHILE txid_current() < 2000 LOOP SET LOCAL synchronous_commit = off; COMMIT; END LOOP; END $$`

// parse reads a URL. Its errors do not quote it, since it may hold a password.
func parse(address string) (*server, error) {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" {
		return nil, errors.New("must have the form postgres://USER:PASSWORD@HOST:PORT/DATABASE")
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

// connect returns a pool that does not go through a proxy.
func (s *server) connect(database string) (*sql.DB, error) {
	u := *s.url
	u.Path = "/" + database
	u.RawQuery += "&timezone=UTC&statement_timeout=0&application_name=" + s.databases.Prefix
	if s.searchPath != "" {
		u.RawQuery += "&search_path=" + url.QueryEscape(s.searchPath)
	}
	return connect(u.String())
}

func connect(url string) (*sql.DB, error) {
	connector, err := pq.NewConnector(url)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}

func (s *server) sweep() error {
	names, err := column[string](s.admin, `
		SELECT datname FROM pg_database d
		WHERE pg_get_userbyid(datdba) = current_user
			AND NOT EXISTS (SELECT FROM pg_stat_activity WHERE application_name = substring(d.datname FROM '(.*)_'))`)
	for _, name := range names {
		if testdb.PrefixOf(name) != "" {
			_ = s.drop(name) // another test may be sweeping too, and a later one will try again
		}
	}
	return cmp.Or(err, s.sweepRoles())
}

// drop forces sessions out only if it must, since the role may not do that to a worker of autovacuum.
func (s *server) drop(name string) (err error) {
	for _, option := range []string{"", " WITH (FORCE)", ""} {
		if _, err = s.admin.Exec("DROP DATABASE IF EXISTS " + name + option); err == nil {
			break
		}
	}
	return err
}

func (s *server) close() error {
	err := s.databases.Wait()
	if s.usesRoles {
		err = errors.Join(err, s.sweep())
	}
	return errors.Join(err, s.presence.Close(), s.admin.Close())
}

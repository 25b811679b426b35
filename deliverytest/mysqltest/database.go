package mysqltest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/testdb"
)

// A database is a MySQL database that the test has created: either the template that the test's
// Setup function fills, or the copy of the template that one run uses. It implements [op.Store].
type database struct {
	// server is the server that holds the database.
	server *server
	// name is the database's generated name, which needs no quotes in SQL.
	name string
	// user is the user name in the DSN that the run's processes get. A database that is reused for
	// another run keeps its name but gets a new user, so the proxy can recognize a client of an
	// earlier run.
	user string
	// origin describes the database that the test's Setup function has filled, if this database is
	// a run's copy of it. Otherwise origin is nil.
	origin *template
	// frozen holds what is needed to copy this database for each run. It is nil until Freeze is
	// called, after the test's Setup function has filled the database.
	frozen *template
	// sessions holds the open client connections of all proxies for the database.
	sessions testdb.Sessions[*session]

	// mu guards the fields below.
	mu sync.Mutex
	// aliases holds the names by which the service calls the database.
	aliases aliases
	// layout caches the database's tables and routines. It is nil if they must be read again.
	layout *layout
	// revision counts the requests that may have changed the schema.
	revision int
	// touched is the set of the names, in lower case, of the tables that may have been written to.
	// It can also hold other names that occur in the same SQL statements, such as column names.
	touched map[string]bool
}

// create creates an empty database. options is the text after the name in CREATE DATABASE, such as
// "COLLATE utf8mb4_bin", and may be empty.
func (s *server) create(options string) (*database, error) {
	d := s.newDatabase(s.databases.NewName())
	if _, err := s.admin.Exec("CREATE DATABASE " + d.name + " " + options); hasCode(err, errNoAccess) {
		return nil, fmt.Errorf("creating a database: %w; run GRANT ALL ON `deliverytest\\_%%`.* TO %s", err, s.account())
	} else if err != nil {
		return nil, fmt.Errorf("creating a database: %w", err)
	}
	return d, nil
}

// newDatabase returns a [database] value, with a newly generated user name, for the MySQL database
// with the given name. It does not create the database on the server.
func (s *server) newDatabase(name string) *database {
	return &database{server: s, name: name, user: s.databases.NewName(), touched: map[string]bool{}}
}

// Close ends the use of d. A run's database without open sessions is kept, to be reset for another
// run. Any other database is dropped in the background. Closing the template, of which the runs'
// databases are copies, also drops the kept databases.
func (d *database) Close() error {
	if d.frozen != nil {
		for _, c := range d.frozen.used.Close() {
			d.server.databases.DropLater(c.name)
		}
	}
	if d.origin == nil || len(d.sessions.All()) > 0 || !d.origin.used.Put(d) {
		d.server.databases.DropLater(d.name)
	}
	return nil
}

// touch records that the tables with the given names may have been written to, so that they are
// created again before another run reuses d.
func (d *database) touch(names ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range names {
		d.touched[strings.ToLower(name)] = true
	}
}

// connected returns the IDs of all sessions on the server whose default database is d.
func (d *database) connected() (ids []sessionID, err error) {
	found, err := texts(d.server.admin, "SELECT id FROM information_schema.processlist WHERE db = ?", d.name)
	for _, row := range found {
		id, _ := strconv.ParseUint(row[0], 10, 64)
		ids = append(ids, sessionID(id))
	}
	return ids, err
}

// IsBypassed reports whether a client is connected to d without going through a proxy.
func (d *database) IsBypassed() (bool, error) {
	ids, err := d.connected()
	return slices.ContainsFunc(ids, func(id sessionID) bool {
		_, isProxied := d.server.proxied.Load(id)
		return !isProxied
	}), err
}

// kill terminates the session with the given ID in the database d, and waits up to [cleanupTimeout]
// until the server no longer lists the session.
func (d *database) kill(id sessionID) {
	for began := time.Now(); time.Since(began) < cleanupTimeout; time.Sleep(5 * time.Millisecond) {
		if ids, _ := d.connected(); !slices.Contains(ids, id) {
			return
		}
		d.server.admin.Exec(fmt.Sprint("KILL ", id)) // this fails if the session has just ended
	}
}

// MaxConnections returns the number of connections that the server allows the test's user, for all
// databases together.
func (d *database) MaxConnections() (int, error) {
	var all, ofUser int
	err := d.server.admin.QueryRow("SELECT @@max_connections, @@max_user_connections").Scan(&all, &ofUser)
	if ofUser > 0 {
		all = min(all, ofUser)
	}
	return all, err
}

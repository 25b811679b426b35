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

// A database is one that the test has created, as one run uses it. It is a [op.Store].
type database struct {
	server *server
	name   string
	// user is the one in its URL. Unlike name, no earlier run has had it.
	user string
	// origin is set for a copy, and frozen for a template.
	origin, frozen *template

	sessions testdb.Sessions[*session]

	mu      sync.Mutex
	aliases aliases
	// layout is nil if it must be read again. revision counts the statements that may have changed it.
	layout   *layout
	revision int
	// touched holds, in lower case, each name in a statement that may have written.
	touched map[string]bool
}

// create makes an empty database. options follow its name in CREATE DATABASE.
func (s *server) create(options string) (*database, error) {
	d := s.newDatabase(s.databases.NewName())
	if _, err := s.admin.Exec("CREATE DATABASE " + d.name + " " + options); hasCode(err, errNoAccess) {
		return nil, fmt.Errorf("creating a database: %w; run GRANT ALL ON `deliverytest\\_%%`.* TO %s", err, s.account())
	} else if err != nil {
		return nil, fmt.Errorf("creating a database: %w", err)
	}
	return d, nil
}

func (s *server) newDatabase(name string) *database {
	return &database{server: s, name: name, user: s.databases.NewName(), touched: map[string]bool{}}
}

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

// touch records that the tables with the given names may have been written.
func (d *database) touch(names ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, name := range names {
		d.touched[strings.ToLower(name)] = true
	}
}

// connected returns the sessions that the server has in d.
func (d *database) connected() (ids []sessionID, err error) {
	found, err := texts(d.server.admin, "SELECT id FROM information_schema.processlist WHERE db = ?", d.name)
	for _, row := range found {
		id, _ := strconv.ParseUint(row[0], 10, 64)
		ids = append(ids, sessionID(id))
	}
	return ids, err
}

func (d *database) IsBypassed() (bool, error) {
	ids, err := d.connected()
	return slices.ContainsFunc(ids, func(id sessionID) bool {
		_, isProxied := d.server.proxied.Load(id)
		return !isProxied
	}), err
}

// kill ends a session in d, and waits for a while until it is gone.
func (d *database) kill(id sessionID) {
	for began := time.Now(); time.Since(began) < cleanupTimeout; time.Sleep(5 * time.Millisecond) {
		if ids, _ := d.connected(); !slices.Contains(ids, id) {
			return
		}
		d.server.admin.Exec(fmt.Sprint("KILL ", id)) // it may have ended meanwhile
	}
}

func (d *database) MaxConnections() (int, error) {
	var all, ofUser int
	err := d.server.admin.QueryRow("SELECT @@max_connections, @@max_user_connections").Scan(&all, &ofUser)
	if ofUser > 0 {
		all = min(all, ofUser)
	}
	return all, err
}

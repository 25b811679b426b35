//go:build go1.25

package engine

import (
	"context"
	"encoding/json"
	"errors"
	"hash/crc32"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// A row is a row of any table of the fake database. ID is its primary key.
type row struct {
	ID      string    `json:"id"`
	Cents   int       `json:"cents"`
	Status  string    `json:"status"`
	Version int       `json:"version"`
	Due     time.Time `json:"due,omitzero"`
}

// orphans is a table on which each statement violates a foreign key.
const orphans = "orphans"

// A rowKey identifies a row in the whole database.
type rowKey struct{ table, id string }

// A fakeDatabase is an [op.Store] with transactions and row locks. Its isolation level is
// PostgreSQL's default: a statement sees what is committed, and its own transaction's writes.
type fakeDatabase struct {
	// mu guards the fields below, and those of the sessions.
	mu sync.Mutex
	// released is signalled when a transaction ends.
	released sync.Cond
	// rows holds the committed rows.
	rows map[rowKey]row
	// locks holds the session that has locked each row.
	locks map[rowKey]*session
}

var databaseBackend = &op.Backend{Name: "the database", Port: 5432, Open: func() (op.Server, error) {
	return newFakeDatabase(map[rowKey]row{}), nil
}}

func newFakeDatabase(rows map[rowKey]row) *fakeDatabase {
	d := &fakeDatabase{rows: rows, locks: map[rowKey]*session{}}
	d.released.L = &d.mu
	return d
}

func (d *fakeDatabase) Connect(gate op.Gate, _ *net.TCPAddr) op.Client {
	return &databaseProxy{fakeDatabase: d, gate: gate}
}

func (d *fakeDatabase) Rows() (map[string][]string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	tables := map[string][]string{}
	for key, r := range d.rows {
		text, err := json.Marshal(r)
		if err != nil {
			return nil, err
		}
		tables[key.table] = append(tables[key.table], string(text))
	}
	return tables, nil
}

func (*fakeDatabase) UniqueKeys() (map[string][][]string, error) {
	return map[string][][]string{"accounts": {{"id"}}, "payments": {{"id"}}}, nil
}

func (d *fakeDatabase) Copy() (op.Store, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return newFakeDatabase(maps.Clone(d.rows)), nil
}

func (d *fakeDatabase) ShiftTimes(by time.Duration, _ []time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for key, r := range d.rows {
		if !r.Due.IsZero() {
			r.Due = r.Due.Add(-by)
			d.rows[key] = r
		}
	}
	return nil
}

func (*fakeDatabase) Close() error                 { return nil }
func (*fakeDatabase) Freeze() error                { return nil }
func (*fakeDatabase) OffsetSequences() error       { return nil }
func (*fakeDatabase) IsBypassed() (bool, error)    { return false, nil }
func (*fakeDatabase) MaxConnections() (int, error) { return 1000, nil }

// A databaseProxy is the [op.Client] of one process.
type databaseProxy struct {
	*fakeDatabase
	// gate decides about each statement of the process.
	gate op.Gate
	// transactions counts the open transactions of the process.
	transactions atomic.Int32
	// listens counts the channels on which the process listens.
	listens atomic.Int32
}

func (x *databaseProxy) Listens() int { return int(x.listens.Load()) }

func (*databaseProxy) Serve(_ context.Context, conn net.Conn) { conn.(*pipe).serve() }

// Release implements [op.Locker] for the rows of the table "locks".
func (x *databaseProxy) Release(lock string) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.rows, rowKey{"locks", lock})
	return nil
}

// A session is the server's side of one connection.
type session struct {
	*databaseProxy
	// isInTx is true between BEGIN and the end of the transaction.
	isInTx bool
	// written holds the uncommitted rows. A deleted row is nil.
	written map[rowKey]*row
	// awaited is the row whose lock the session waits for, or nil.
	awaited *rowKey
}

func (s *session) IsBlocked() (bool, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.awaited != nil && s.locks[*s.awaited] != nil, nil
}

// execute asks the gate about o, and obeys it as a real proxy does. body runs with s.mu held.
func (s *session) execute(o op.Operation, body func(*session) []row) ([]row, error) {
	o.Session = s
	o.Text = o.Name.String()
	o.Shape = o.Text
	o.Autocommits = o.Kind == op.Write && !s.isInTx
	o.IsOutsideTx = !s.isInTx && s.transactions.Load() > 0
	verdict, after := s.gate.Before(o)
	switch verdict {
	case op.Pass, op.Hold:
	case op.Cut:
		return nil, errCut
	case op.Down:
		after(op.Response{HasFailed: true})
		return nil, errCut
	case op.Fail, op.Deadlock:
		if o.Kind == op.Commit || verdict == op.Deadlock {
			s.endTx(false)
		}
		after(op.Response{HasFailed: true, IsInTx: s.isInTx})
		return nil, errInjected
	default:
		panic("the fake database gets the wrong verdict")
	}

	if o.Name.Target == orphans {
		after(op.Response{HasFailed: true, Remark: "The database responds: this violates foreign key constraint"})
		return nil, errors.New("internal error")
	}
	s.mu.Lock()
	rows := body(s)
	s.mu.Unlock()
	switch {
	case o.Kind == op.Begin:
		s.isInTx = true
		s.transactions.Add(1)
	case o.Kind == op.Rollback:
		s.endTx(false)
	case o.Kind == op.Commit, !s.isInTx && verdict == op.Pass:
		s.endTx(true)
	}
	response := op.Response{Rows: len(rows), IsInTx: s.isInTx}
	if o.Kind == op.Query {
		text, _ := json.Marshal(rows)
		response.Digest = crc32.ChecksumIEEE(text)
	}
	if after(response) != op.Pass {
		return nil, errCut
	}
	if verdict == op.Hold {
		s.endTx(true)
	}
	return rows, nil
}

// endTx commits or rolls back the writes of s, and releases its locks.
func (s *session) endTx(commits bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, r := range s.written {
		switch {
		case !commits:
		case r == nil:
			delete(s.rows, key)
		default:
			s.rows[key] = *r
		}
	}
	clear(s.written)
	maps.DeleteFunc(s.locks, func(_ rowKey, owner *session) bool { return owner == s })
	if s.isInTx {
		s.transactions.Add(-1)
	}
	s.isInTx = false
	s.released.Broadcast()
}

// lock waits until s has the lock of a row.
func (s *session) lock(key rowKey) {
	for s.locks[key] != nil && s.locks[key] != s {
		s.awaited = &key
		s.released.Wait()
	}
	s.awaited = nil
	s.locks[key] = s
}

// get returns a row as s sees it.
func (s *session) get(key rowKey) (row, bool) {
	if r, isWritten := s.written[key]; isWritten && r != nil {
		return *r, true
	} else if isWritten {
		return row{}, false
	}
	r, ok := s.rows[key]
	return r, ok
}

// A lockMode is the locking clause of a query.
type lockMode int

const (
	noLock lockMode = iota
	forUpdate
	skipLocked
)

// scan returns the matching rows of a table in the order of their IDs. After it has waited
// for the lock of a row, it checks the row again.
func (s *session) scan(table string, mode lockMode, where func(row) bool) (found []row) {
	var ids []string
	for _, key := range slices.Concat(slices.Collect(maps.Keys(s.rows)), slices.Collect(maps.Keys(s.written))) {
		if r, ok := s.get(key); ok && key.table == table && where(r) {
			ids = append(ids, key.id)
		}
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		key := rowKey{table, id}
		if mode == skipLocked && s.locks[key] != nil && s.locks[key] != s {
			continue
		}
		if mode != noLock {
			s.lock(key)
		}
		if r, ok := s.get(key); ok && where(r) {
			found = append(found, r)
		}
	}
	return found
}

// A db is the client of the fake database. Outside a transaction, each statement has its own connection.
type db struct {
	// connect opens a connection, and returns it with its session.
	connect func() (*pipe, *session)
	// conn is the connection of the transaction, or nil outside a transaction.
	conn *pipe
	// session is the server's side of conn.
	session *session
}

// openDB returns a client for the database of p. Its connections close when ctx ends.
func openDB(ctx context.Context, m *fakeMachine, client op.Client, addr string) db {
	return db{connect: func() (*pipe, *session) {
		s := &session{databaseProxy: client.(*databaseProxy), written: map[rowKey]*row{}}
		return m.dial(ctx, addr, func() { s.endTx(false) }), s
	}}
}

func (d db) send(o op.Operation, body func(*session) []row) ([]row, error) {
	if d.conn == nil {
		d.conn, d.session = d.connect()
		defer d.conn.Close()
	}
	var rows []row
	err := d.conn.roundTrip(func() (err error) {
		rows, err = d.session.execute(o, body)
		return err
	})
	if err != nil {
		return nil, err
	}
	return rows, nil
}

func (d db) control(kind op.Kind, verb string) error {
	_, err := d.send(op.Operation{Kind: kind, Name: op.Name{Verb: verb}}, func(*session) []row { return nil })
	return err
}

// inTx runs work in a transaction, which it commits unless work fails.
func (d db) inTx(work func(tx db) error) error {
	d.conn, d.session = d.connect()
	defer d.conn.Close()
	if err := d.control(op.Begin, "BEGIN"); err != nil {
		return err
	}
	if err := work(d); err != nil {
		d.control(op.Rollback, "ROLLBACK")
		return err
	}
	return d.control(op.Commit, "COMMIT")
}

func statement(kind op.Kind, verb, table string) op.Operation {
	return op.Operation{Kind: kind, Name: op.Name{Verb: verb, Target: table}}
}

func withID(id string) func(row) bool { return func(r row) bool { return r.ID == id } }

func everyRow(row) bool { return true }

func (d db) find(table string, mode lockMode, where func(row) bool) ([]row, error) {
	return d.send(statement(op.Query, "SELECT", table), func(s *session) []row { return s.scan(table, mode, where) })
}

// insert adds r unless its ID is taken, and reports whether it has added r.
func (d db) insert(table string, r row) (bool, error) {
	return d.insertAs(statement(op.Write, "INSERT", table), r)
}

func (d db) insertAs(o op.Operation, r row) (bool, error) {
	rows, err := d.send(o, func(s *session) []row {
		key := rowKey{o.Name.Target, r.ID}
		s.lock(key)
		if _, isTaken := s.get(key); isTaken {
			return nil
		}
		s.written[key] = &r
		return []row{r}
	})
	return len(rows) > 0, err
}

// update changes the matching rows, and returns them.
func (d db) update(table string, where func(row) bool, set func(*row)) ([]row, error) {
	return d.send(statement(op.Write, "UPDATE", table), func(s *session) []row {
		rows := s.scan(table, forUpdate, where)
		for _, r := range rows {
			set(&r)
			s.written[rowKey{table, r.ID}] = &r
		}
		return rows
	})
}

func (d db) delete(table string, where func(row) bool) error {
	return d.deleteAs(statement(op.Write, "DELETE", table), where)
}

func (d db) deleteAs(o op.Operation, where func(row) bool) error {
	_, err := d.send(o, func(s *session) []row {
		rows := s.scan(o.Name.Target, forUpdate, where)
		for _, r := range rows {
			s.written[rowKey{o.Name.Target, r.ID}] = nil
		}
		return rows
	})
	return err
}

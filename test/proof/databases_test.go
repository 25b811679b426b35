package proof_test

import (
	"context"
	"database/sql"
	"fmt"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	_ "github.com/glebarez/go-sqlite"
	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/deliverylint/deliverylint/test/proof/internal/wire"
)

// This file has what differs between the databases of a world. That of a variant for MongoDB
// also has a schema in PostgreSQL, into which its documents are copied for the checks.

// database returns the value of -db for the services of w.
func (w *world) database() string {
	if w.variant == nil {
		return "postgres"
	}
	return w.variant.DB
}

// openDatabase makes the empty database of a variant.
func (l *lab) openDatabase(t *testing.T, w *world) {
	t.Helper()
	switch w.database() {
	case "sqlite":
		w.variant.location = filepath.Join(t.TempDir(), "service.db") + "?_pragma=busy_timeout(10000)&_pragma=journal_mode(wal)&_pragma=synchronous(off)"
		db, err := sql.Open("sqlite", w.variant.location)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { db.Close() })
		db.SetMaxOpenConns(1)
		w.db = db
	case "mongodb":
		w.mongo, w.mongoAddress = l.mongoClient.Database(w.name), l.mongo
		for _, name := range w.variant.tables { // two transactions cannot both create one
			if err := w.mongo.CreateCollection(t.Context(), name); err != nil {
				t.Fatal(err)
			}
		}
		fallthrough
	default:
		w.openPostgres(t, l.postgres, w.name)
	}
}

// databaseEnvironment starts the proxy between p and its database, and returns the variables that lead there.
func (w *world) databaseEnvironment(p *process) ([]string, error) {
	listen, server := wire.Postgres, ""
	switch w.database() {
	case "sqlite":
		listen = wire.Embedded
	case "mongodb":
		listen, server = wire.MongoDB, w.mongoAddress
	default:
		server = w.dsn.Host
	}
	proxy, err := listen(p.gate, server)
	if err != nil {
		return nil, err
	}
	p.proxies = append(p.proxies, proxy)
	switch w.database() {
	case "sqlite":
		return []string{"DATABASE_URL=" + w.variant.location, "GATE=" + proxy.Address()}, nil
	case "mongodb":
		u := url.URL{Scheme: "mongodb", Host: proxy.Address(), Path: "/", RawQuery: "directConnection=true"}
		return []string{"DATABASE_URL=" + u.String(), "MONGO_DATABASE=" + w.name}, nil
	}
	u, query := *w.dsn, w.dsn.Query()
	query.Set("application_name", w.name)
	u.Host, u.RawQuery = proxy.Address(), query.Encode()
	return []string{"DATABASE_URL=" + u.String()}, nil
}

// connections counts those that processes have left at the server.
func (w *world) connections() (n int, err error) {
	if w.database() == "postgres" {
		err = w.db.QueryRow("SELECT count(*) FROM pg_stat_activity WHERE application_name = $1", w.name).Scan(&n)
	}
	return n, err
}

// countRows counts the rows of a table that pass a WHERE clause, or the unsent documents of that collection.
func (w *world) countRows(table, where string) (n int64, err error) {
	if w.mongo != nil {
		return w.mongo.Collection(table).CountDocuments(context.Background(), bson.M{"sent": bson.M{"$ne": true}})
	}
	err = w.db.QueryRow("SELECT count(*) FROM " + table + " " + where).Scan(&n)
	return n, err
}

// lastRelayDone is like relayDone, when only one relay is alive. For SQLite it also ends the lease
// that a killed relay has left, which would take a minute to expire.
func (r *run) lastRelayDone() (bool, error) {
	if r.database() == "sqlite" && len(r.plan.relay) > 0 {
		if _, err := r.db.Exec("UPDATE outbox_relay SET expires_at = 0"); err != nil {
			return false, err
		}
	}
	return r.relayDone()
}

// columns holds those after the key, for the tables of the variants that are filled or checked.
var columns = map[string][]string{
	"orders": {"state"}, "accounts": {"cents"}, "credits": {"status"}, "payments": {"account", "cents"},
	"shipments": {"status", "version"}, "tickets": {"status"}, "meters": {"status", "occurred_at"},
	"hauls": {"status", "version"}, "dockets": {"status"}, "thermostats": {"status", "occurred_at"},
}

// initialRows has none for the tables of upserts, which must create their rows.
var initialRows = map[string][][]any{
	"orders":    {{entity(0), "new"}, {entity(1), "new"}},
	"accounts":  {{entity(0), 0}, {entity(1), 0}},
	"credits":   {{messageIDs[0], "pending"}, {messageIDs[1], "pending"}},
	"shipments": {{entity(0), "", -1}},
	"tickets":   {{entity(0), "new"}},
	"meters":    {{entity(0), "new", time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)}},
}

// resetTables gives the tables of a variant's story their initial rows.
func (w *world) resetTables() error {
	if w.mongo != nil {
		return w.copyToMongoDB()
	}
	for _, table := range w.variant.tables {
		if _, err := w.db.Exec("DELETE FROM " + table); err != nil {
			return err
		}
		for _, row := range initialRows[table] {
			if err := w.insert(table, row); err != nil {
				return err
			}
		}
	}
	if w.database() == "sqlite" {
		_, err := w.db.Exec("UPDATE outbox_relay SET expires_at = 0")
		return err
	}
	return nil
}

func (w *world) insert(table string, row []any) error {
	var placeholders []string
	var args []any
	for i, value := range row {
		if at, ok := value.(time.Time); ok && w.database() == "sqlite" {
			value = at.UnixMicro()
		}
		placeholders, args = append(placeholders, fmt.Sprint("$", i+1)), append(args, value)
	}
	_, err := w.db.Exec("INSERT INTO "+table+" VALUES ("+strings.Join(placeholders, ", ")+")", args...)
	return err
}

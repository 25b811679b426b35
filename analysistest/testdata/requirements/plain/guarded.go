package plain

import (
	"database/sql"
	"net/http"
)

func (s *Store) rightConditions(id string, n int) {
	s.db.Exec("INSERT INTO tickets (id, status) VALUES ($1, 'open')", id)
	s.db.Exec("UPDATE tickets SET title = '' WHERE id = $1", id)
	s.db.Exec("UPDATE tickets SET status = 'closed' WHERE id = $1 AND status IN ('open', 'held')", id)
	s.db.Exec("UPDATE prices SET version = $2 WHERE id = $1 AND version < $2", id, n)
	s.db.Exec("UPDATE prices SET version = GREATEST(version, $2) WHERE id = $1", id, n)
	s.db.Exec("UPDATE items SET stock = stock - $2 WHERE id = $1 AND stock >= $2", id, n)
}

func (s *Store) wrongConditions(_ http.ResponseWriter, r *http.Request) {
	id, v := r.FormValue("id"), r.FormValue("v")
	s.db.Exec("UPDATE tickets SET status = $2 WHERE id = $1", id, v)                                                               // want unguarded-write "tickets.status"
	s.db.Exec("UPDATE tickets SET status = $2 WHERE id = $1 AND status <> $2", id, v)                                              // want unguarded-write "tickets.status"
	s.db.Exec("UPDATE tickets SET status = 'closed' WHERE id = $1 OR status = 'open'", id)                                         // want unguarded-write "tickets.status"
	s.db.Exec("UPDATE prices SET version = $2 WHERE id = $1 AND version > $2", id, v)                                              // want unguarded-write "prices.version"
	s.db.Exec("UPDATE prices SET version = ? WHERE id = ? AND version > ?", v, id, v)                                              // want unguarded-write "prices.version"
	s.db.Exec("UPDATE items SET stock = stock - 1 WHERE id = $1", id)                                                              // want unguarded-write "items.stock"
	s.db.Exec("INSERT INTO prices (id, version) VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET version = excluded.version", id, v) // want unguarded-write "prices.version"
}

func closeTicket(tx *sql.Tx, id string) error {
	_, err := tx.Exec("UPDATE tickets SET status = 'closed' WHERE id = $1", id)
	return err
}

func (s *Store) rightUnderLock(id string) error {
	return s.inTx(func(tx *sql.Tx) error {
		var status string
		if err := tx.QueryRow("SELECT status FROM tickets WHERE id = $1 FOR UPDATE", id).Scan(&status); err != nil {
			return err
		}
		if status != "open" {
			return nil
		}
		return closeTicket(tx, id)
	})
}

func (s *Store) wrongWithoutLock(id string) error {
	return s.inTx(func(tx *sql.Tx) error {
		var status string
		if err := tx.QueryRow("SELECT status FROM tickets WHERE id = $1", id).Scan(&status); err != nil {
			return err
		}
		if status != "open" {
			return nil
		}
		return closeTicket(tx, id) // want unguarded-write "without a lock"
	})
}

//deliverylint:sql UPDATE tickets SET status = 'open' WHERE id = $1
func (s *Store) reopen(query, id string) { s.db.Exec(query, id) }

func (s *Store) wrongDeclared(query, id string) {
	s.reopen(query, id) // want unguarded-write "tickets.status"
}

func (s *Store) rightSecondUpdate(id, other string) error {
	return s.inTx(func(tx *sql.Tx) error {
		res, err := tx.Exec("UPDATE tickets SET status = 'held' WHERE id = $1 AND status = 'open'", id)
		if err != nil {
			return err
		}
		if n, _ := res.RowsAffected(); n == 0 {
			return nil
		}
		_, err = tx.Exec("UPDATE tickets SET status = 'closed' WHERE id = $1", id)
		return err
	})
}

func (s *Store) wrongSecondUpdateIfRejected(id, other string) error {
	return s.inTx(func(tx *sql.Tx) error {
		res, err := tx.Exec("UPDATE tickets SET status = 'held' WHERE id = $1 AND status = 'open'", id)
		if err != nil {
			return err
		}
		if n, _ := res.RowsAffected(); n != 0 {
			return nil
		}
		_, err = tx.Exec("UPDATE tickets SET status = 'closed' WHERE id = $1", id) // want unguarded-write "tickets.status"
		return err
	})
}

func (s *Store) wrongSecondUpdateOfOtherRow(id, other string) error {
	return s.inTx(func(tx *sql.Tx) error {
		res, err := tx.Exec("UPDATE tickets SET status = 'held' WHERE id = $1 AND status = 'open'", id)
		if err != nil {
			return err
		}
		if n, _ := res.RowsAffected(); n == 0 {
			return nil
		}
		_, err = tx.Exec("UPDATE tickets SET status = 'closed' WHERE id = $1", other) // want unguarded-write "tickets.status"
		return err
	})
}

// wrongGreatest keeps the newest version beside whichever status came last.
func (s *Store) wrongGreatest(id, status string, seen int) {
	s.db.Exec("UPDATE lifts SET status = $2, seen = GREATEST(seen, $3) WHERE id = $1", id, status, seen) // want unguarded-write "lifts.status"
}

func (s *Store) rightVersion(id, status string, seen int) {
	s.db.Exec("UPDATE lifts SET status = $2, seen = $3 WHERE id = $1 AND seen < $3", id, status, seen)
}

package plain

import (
	"database/sql"
	"os"
)

type execer interface {
	Exec(string, ...any) (sql.Result, error)
}

func emit(db execer, event string) error {
	_, err := db.Exec("INSERT INTO outbox (event) VALUES ($1)", event)
	return err
}

func audit(db execer, what string) error {
	_, err := db.Exec("INSERT INTO audit_log (what) VALUES ($1)", what)
	return err
}

func pay(db execer, id string) error {
	_, err := db.Exec("UPDATE orders SET paid = true WHERE id = $1", id)
	return err
}

func rightHelperWithoutCaller(tx *sql.Tx, id string) { tx.Exec("DELETE FROM orders WHERE id = $1", id) }

type eventStore interface{ Add(event string) error }

type EventStore struct{ db execer }

func NewEventStore(db execer) eventStore { return &EventStore{db} }

func (s *EventStore) Add(event string) error { return emit(s.db, event) }

func rightStoreFromCaller(events eventStore) error { return events.Add("paid") }

func (s *Store) rightMark(id string) { s.db.Exec("UPDATE outbox SET sent = true WHERE id = $1", id) }

func (s *Store) rightEitherEvent(id string, gift bool) error {
	return s.inTx(func(tx *sql.Tx) error {
		if err := audit(tx, id); err != nil {
			return err
		}
		if err := pay(tx, id); err != nil {
			return err
		}
		if gift {
			return emit(tx, "given")
		}
		return emit(tx, "paid")
	})
}

func (s *Store) rightNoRowNoEvent(id string, events []string) error {
	return s.inTx(func(tx *sql.Tx) error {
		res, err := tx.Exec("DELETE FROM orders WHERE id = $1", id)
		if err != nil {
			return err
		}
		if n, _ := res.RowsAffected(); n == 0 {
			return nil
		}
		for _, e := range events {
			if err := emit(tx, e); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *Store) wrongEarlyReturn(id string, gift bool) error {
	return s.inTx(func(tx *sql.Tx) error {
		if err := pay(tx, id); err != nil { // want not-with-change "skips outbox"
			return err
		}
		if gift {
			return nil
		}
		return emit(tx, "paid")
	})
}

func (s *Store) wrongFailureIgnored(id string) error {
	return s.inTx(func(tx *sql.Tx) error {
		tx.Exec("INSERT INTO outbox (event) VALUES (?)", id)
		return pay(tx, id) // want not-with-change "ignores its failure"
	})
}

func (s *Store) wrongTwoTransactions(id string) {
	s.inTx(func(tx *sql.Tx) error { return pay(tx, id) })      // want not-with-change "no transaction with outbox"
	s.inTx(func(tx *sql.Tx) error { return emit(tx, "paid") }) // want not-with-change "no transaction with a change"
}

func (s *Store) wrongNoTransaction(id string) {
	pay(s.db, id)   // want not-with-change "no transaction with outbox"
	audit(s.db, id) // want not-with-change "outside any transaction"
}

func (s *Store) unknownStatement(queries map[string]string, name string) {
	s.db.Exec(queries[name]) // want cannot-verify "table is not known"
}

func (s *Store) wrongEventOnPool(id string) error {
	return s.inTx(func(tx *sql.Tx) error {
		if err := pay(tx, id); err != nil {
			return err
		}
		return emit(s.db, "paid") // want pool-write "outbox bypasses"
	})
}

type Scripts struct{ db *sql.DB }

func (s *Scripts) rightMigration(file string) {
	script, _ := os.ReadFile(file)
	s.db.Exec(string(script))
}

func (s *Scripts) unknownQueryFromFile(file, id string) {
	query, _ := os.ReadFile(file)
	s.db.Exec(string(query), id) // want cannot-verify "outbox: the SQL text"
}

func rightUnknownHelperWithoutCaller(tx *sql.Tx, queries []string) { tx.Exec(queries[0]) }

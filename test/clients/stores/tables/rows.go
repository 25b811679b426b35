// Package tables holds test inputs: message handlers that rely on a key or condition in PostgreSQL or
// MariaDB, many of them wrong on purpose. Their tables are in postgres.sql and mysql.sql.
//
// ../tables_test.go delivers two events and then the first again. A handler is wrong if that redelivery
// changes the account, and the test compares this with the verdict of the linter. The handlers repeat each
// other's code so that each gets a verdict of its own.
package tables

import (
	"context"
	"database/sql"
)

// DB is set by the test.
var DB *sql.DB

// An Event is the message that each handler receives. A redelivery has the same EventID.
type Event struct {
	EventID, Account, Status string
	Amount, Version          int
}

const (
	credit = `UPDATE accounts SET balance = balance + $1 WHERE id = $2`
	topUp  = `UPDATE wallets SET balance = balance + ? WHERE id = ?`
	upsert = `INSERT INTO plain_inbox (id) VALUES ($1) ON CONFLICT (id) DO UPDATE SET id = EXCLUDED.id RETURNING `
)

// inTx runs work in a transaction, which it commits if work succeeds.
func inTx(ctx context.Context, work func(*sql.Tx) error) error {
	tx, err := DB.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := work(tx); err != nil {
		return err
	}
	return tx.Commit()
}

// count returns the number of rows that a statement has affected.
func count(result sql.Result, err error) (int64, error) {
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

// OutsideIndex credits twice: the unique index covers only closed rows, and the new row is open.
//
//deliverylint:handler
func OutsideIndex(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO closed_inbox (id) VALUES ($1) ON CONFLICT (id) WHERE closed_at IS NOT NULL DO NOTHING`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// InsideIndex is correct: the unique index covers open rows, such as the new one.
//
//deliverylint:handler
func InsideIndex(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO open_inbox (id) VALUES ($1) ON CONFLICT (id) WHERE closed_at IS NULL DO NOTHING`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// LeavesIndex credits twice: closing the row takes it out of the unique index on open rows.
//
//deliverylint:handler
func LeavesIndex(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO open_inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		if _, err := tx.Exec(`UPDATE open_inbox SET closed_at = now() WHERE id = $1`, e.EventID); err != nil {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// NullInKey credits twice: it leaves tenant null in the key (id, tenant), and nulls never conflict.
//
//deliverylint:handler
func NullInKey(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO tenant_inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// NullsNotDistinct is correct: its key is declared NULLS NOT DISTINCT, so null tenants do conflict.
//
//deliverylint:handler
func NullsNotDistinct(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO strict_inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// CoalescedKey is correct: its unique index replaces a null tenant with an empty string.
//
//deliverylint:handler
func CoalescedKey(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO coalesced_inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// TimeInKey credits twice: the key includes received_at, which differs in each delivery.
//
//deliverylint:handler
func TimeInKey(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO timed_inbox (id) VALUES ($1) ON CONFLICT DO NOTHING`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// InsertFlag is correct: in PostgreSQL, xmax = 0 holds only if the upsert has inserted the row.
//
//deliverylint:handler
func InsertFlag(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		var flag bool
		err := tx.QueryRow(upsert+`xmax = 0`, e.EventID).Scan(&flag)
		if err != nil || !flag {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// UpdateFlag is correct: it skips the work if xmax <> 0, which means that the row existed.
//
//deliverylint:handler
func UpdateFlag(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		var id string
		var flag bool
		err := tx.QueryRow(upsert+`id, (xmax <> 0) AS seen`, e.EventID).Scan(&id, &flag)
		if err != nil || flag {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// ReversedFlag tests the flag of InsertFlag the wrong way round, and so credits only duplicates.
//
//deliverylint:handler
func ReversedFlag(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		var flag bool
		err := tx.QueryRow(upsert+`xmax = 0`, e.EventID).Scan(&flag)
		if err != nil || flag {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// ConstantFlag credits twice: its flag is true for old and new rows alike.
//
//deliverylint:handler
func ConstantFlag(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		var flag bool
		err := tx.QueryRow(upsert+`id IS NOT NULL`, e.EventID).Scan(&flag)
		if err != nil || !flag {
			return err
		}
		_, err = tx.Exec(credit, e.Amount, e.Account)
		return err
	})
}

// MergeSkipsOlder is correct: its first branch ignores an event that is not newer than the row.
//
//deliverylint:handler
func MergeSkipsOlder(ctx context.Context, e Event) error {
	_, err := DB.ExecContext(ctx, `MERGE INTO accounts a USING (SELECT $1::text AS id) s ON a.id = s.id
		WHEN MATCHED AND a.version >= $3 THEN DO NOTHING
		WHEN MATCHED THEN UPDATE SET status = $2, version = $3`, e.Account, e.Status, e.Version)
	return err
}

// MergeSkipsEqual ignores only the same version, so an older event overwrites the status.
//
//deliverylint:handler
func MergeSkipsEqual(ctx context.Context, e Event) error {
	_, err := DB.ExecContext(ctx, `MERGE INTO accounts a USING (SELECT $1::text AS id) s ON a.id = s.id
		WHEN MATCHED AND a.version = $3 THEN DO NOTHING
		WHEN MATCHED THEN UPDATE SET status = $2, version = $3`, e.Account, e.Status, e.Version)
	return err
}

// MergeFallsThrough compares versions in its first branch, but its second applies an older event anyway.
//
//deliverylint:handler
func MergeFallsThrough(ctx context.Context, e Event) error {
	_, err := DB.ExecContext(ctx, `MERGE INTO accounts a USING (SELECT $1::text AS id) s ON a.id = s.id
		WHEN MATCHED AND a.version < $3 THEN UPDATE SET status = $2, version = $3
		WHEN MATCHED THEN UPDATE SET status = $2, version = $3`, e.Account, e.Status, e.Version)
	return err
}

// CaseOnLastEvent remembers only the last event, so it counts a duplicate that follows another event.
//
//deliverylint:handler
func CaseOnLastEvent(ctx context.Context, e Event) error {
	_, err := DB.ExecContext(ctx, `UPDATE accounts SET balance = CASE WHEN last_event = $2 THEN balance ELSE balance + 1 END,
		last_event = $2 WHERE id = $1`, e.Account, e.EventID)
	return err
}

// CaseOnBound subtracts twice: its CASE only keeps the balance from becoming negative.
//
//deliverylint:handler
func CaseOnBound(ctx context.Context, e Event) error {
	_, err := DB.ExecContext(ctx, `UPDATE accounts SET balance = CASE WHEN balance < $2 THEN 0 ELSE balance - $2 END
		WHERE id = $1`, e.Account, e.Amount)
	return err
}

// CaseOnVersion is correct: it counts an event only if that event advances the version.
//
//deliverylint:handler
func CaseOnVersion(ctx context.Context, e Event) error {
	_, err := DB.ExecContext(ctx, `UPDATE accounts SET balance = CASE WHEN version < $2 THEN balance + 1 ELSE balance END,
		version = GREATEST(version, $2) WHERE id = $1`, e.Account, e.Version)
	return err
}

// CaseStoresSum subtracts twice: the value that it stores is computed from the balance that it has read.
//
//deliverylint:handler
func CaseStoresSum(ctx context.Context, e Event) error {
	var balance int
	if err := DB.QueryRowContext(ctx, `SELECT balance FROM accounts WHERE id = $1`, e.Account).Scan(&balance); err != nil {
		return err
	}
	_, err := DB.ExecContext(ctx, `UPDATE accounts SET balance = CASE WHEN $2 >= 0 THEN $2 ELSE balance END
		WHERE id = $1`, e.Account, balance-e.Amount)
	return err
}

// The remaining handlers are for MariaDB. There, ON DUPLICATE KEY UPDATE counts 1 row for an insert, 2 for
// a changed row, and 0 for an unchanged row, or 1 if the connection counts matched rows.
// Do not name the driver's option for that here: the linter would assume that it may be set.

// KeepsRow is correct by default, since a duplicate changes nothing and counts 0 rows. If matched rows count,
// it credits twice.
//
//deliverylint:handler
func KeepsRow(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO wallet_inbox (id) VALUES (?) ON DUPLICATE KEY UPDATE id = id`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(topUp, e.Amount, e.Account)
		return err
	})
}

// TouchesRow credits twice: a duplicate changes seen_at, and so counts 2 rows rather than 0.
//
//deliverylint:handler
func TouchesRow(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO wallet_inbox (id) VALUES (?) ON DUPLICATE KEY UPDATE seen_at = NOW(6)`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(topUp, e.Amount, e.Account)
		return err
	})
}

// RequiresOneRow is the correct form of TouchesRow: it goes on only for a count of 1.
//
//deliverylint:handler
func RequiresOneRow(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO wallet_inbox (id) VALUES (?) ON DUPLICATE KEY UPDATE seen_at = NOW(6)`, e.EventID))
		if err != nil || n != 1 {
			return err
		}
		_, err = tx.Exec(topUp, e.Amount, e.Account)
		return err
	})
}

// CountsAttempts is correct, even if matched rows count: a duplicate always changes the row, and counts 2.
//
//deliverylint:handler
func CountsAttempts(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT INTO wallet_inbox (id) VALUES (?) ON DUPLICATE KEY UPDATE attempts = attempts + 1`, e.EventID))
		if err != nil || n == 2 {
			return err
		}
		_, err = tx.Exec(topUp, e.Amount, e.Account)
		return err
	})
}

// IgnoresWithNull credits twice: it leaves branch null in the key (id, branch), and nulls never conflict.
//
//deliverylint:handler
func IgnoresWithNull(ctx context.Context, e Event) error {
	return inTx(ctx, func(tx *sql.Tx) error {
		n, err := count(tx.Exec(`INSERT IGNORE INTO branch_inbox (id) VALUES (?)`, e.EventID))
		if err != nil || n == 0 {
			return err
		}
		_, err = tx.Exec(topUp, e.Amount, e.Account)
		return err
	})
}

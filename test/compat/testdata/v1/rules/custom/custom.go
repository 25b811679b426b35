// Package custom depends on the settings file and on handwritten comments.
package custom

import "database/sql"

// Post publishes, according to the settings file.
func Post(id string) error { return nil }

//deliverylint:notify the page reloads anyway
func nudge(id string) error { return Post(id) }

func Reported(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	return Post(id)
}

func OnLine(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	return Post(id) //deliverylint:ignore publishoutsidetx readers poll
}

func AboveLine(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	//deliverylint:ignore publishoutsidetx/dual-write readers poll
	return Post(id)
}

//deliverylint:ignore publishoutsidetx readers poll
func OnFunction(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	return Post(id)
}

func Nolint(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	return Post(id) //nolint:errcheck,publishoutsidetx // readers poll
}

func BestEffort(db *sql.DB, id string) error {
	if _, err := db.Exec("DELETE FROM coupons WHERE id = $1", id); err != nil {
		return err
	}
	return nudge(id)
}

// Vocabulary uses the verbs and properties that package payments does not.
type Vocabulary interface {
	//deliverylint:outbox handle=0
	Keep(tx *sql.Tx, id string) error
	//deliverylint:read table=vouchers
	Find(id string) (string, error)
	//deliverylint:write table=vouchers op=upsert autocommit=true entity=0 cache=true
	Put(v struct{ ID string }) error
	//deliverylint:write table=vouchers op=update set=a<-'x'+row,b<-new,c<-const,d<-other where=e<>0,f<0,g<=0,h>0,i>=0,j~0
	Change(id string) error
	//deliverylint:write table=vouchers op=ignore
	Add(id string) error
	//deliverylint:write table=vouchers op=delete
	Drop(id string) error
	//deliverylint:mixed
	Get(id string) error
}

//deliverylint:handling broker=kafka ack=offset on-error=redeliver message=1 stored=2 alone=true guarded=true
func Guarded(db *sql.DB, id, status string) error {
	_, err := db.Exec("UPDATE vouchers SET balance = balance + 1 WHERE id = $1", id)
	return err
}

//deliverylint:polled table=vouchers
func Polled(v Vocabulary, id string) error { return v.Add(id) }

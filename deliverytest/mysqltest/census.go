package mysqltest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// A census is the list of the sessions that wait for a row lock, as last read from the table
// information_schema.innodb_trx.
//
// The server serves that table from a cache, which it refreshes only if nobody has read the table
// for 100 ms. So all tests take turns under one named lock, and each test looks for its own query
// in the result, which proves that the result is fresh.
type census struct {
	// mu guards the fields below, and is held while information_schema.innodb_trx is read.
	mu sync.Mutex
	// taken is the time just before the latest query of information_schema.innodb_trx that returned
	// current data, and not old data from the server's cache.
	taken time.Time
	// waiting holds the IDs of the sessions that waited for a lock when
	// information_schema.innodb_trx last returned current data.
	waiting []string
}

// cacheLife is a little longer than the 100 ms without a reader after which the server refreshes
// its cache of information_schema.innodb_trx.
const cacheLife = 105 * time.Millisecond

// showsWait reports whether the session with the given ID waits for a row lock at some moment
// during the call, according to information_schema.innodb_trx. It returns false if another client
// reads that table so often that the server keeps returning an old, cached copy.
func (c *census) showsWait(db *sql.DB, id sessionID) (_ bool, err error) {
	asked := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.taken.Before(asked) {
		err = c.take(db)
	}
	return !c.taken.Before(asked) && slices.Contains(c.waiting, fmt.Sprint(id)), err
}

// take reads into c which sessions wait for a row lock. If the first read gives cached data, take
// waits for the cache to expire and reads once more. The caller must hold c.mu.
func (c *census) take(db *sql.DB) (err error) {
	ctx := context.Background()
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	defer func() {
		_, failure := conn.ExecContext(ctx, "ROLLBACK; DO RELEASE_LOCK('deliverytest_census')")
		err = errors.Join(err, failure)
	}()
	_, err = conn.ExecContext(ctx, "DO GET_LOCK('deliverytest_census', 5); SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; START TRANSACTION WITH CONSISTENT SNAPSHOT")
	if err != nil {
		return err
	}
	if isFresh, err := c.read(conn); isFresh || err != nil {
		return err
	}
	time.Sleep(cacheLife)
	_, err = c.read(conn)
	return err
}

// read queries information_schema.innodb_trx once, and updates c unless the server returns an old,
// cached copy of that table. A fresh result is recognized by listing read's own query, which the
// table does only if conn has an open transaction.
func (c *census) read(conn *sql.Conn) (isFresh bool, err error) {
	now := time.Now()
	mark := fmt.Sprintf("/* %d */", now.UnixNano())
	found, err := texts(conn, "SELECT "+mark+" trx_mysql_thread_id, trx_state, trx_query FROM information_schema.innodb_trx")
	if !slices.ContainsFunc(found, func(row []string) bool { return strings.Contains(row[2], mark) }) {
		return false, err
	}
	c.taken = now
	c.waiting = nil
	for _, row := range found {
		if row[1] == "LOCK WAIT" {
			c.waiting = append(c.waiting, row[0])
		}
	}
	return true, err
}

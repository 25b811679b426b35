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

// A census holds what information_schema has said about all transactions.
//
// The server answers from a cache until nobody has asked for a while. So all tests take turns under
// one lock, and each looks for its own query in the answer, which shows that to be fresh.
type census struct {
	mu sync.Mutex
	// taken is a time before the latest fresh answer, and waiting holds the sessions that wait for a lock in that.
	taken   time.Time
	waiting []string
}

// cacheLife is a little longer than that while.
const cacheLife = 105 * time.Millisecond

// showsWait reports whether a session waits at some time during the call. It returns false if another client keeps the cache alive.
func (c *census) showsWait(db *sql.DB, id sessionID) (_ bool, err error) {
	asked := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.taken.Before(asked) {
		err = c.take(db)
	}
	return !c.taken.Before(asked) && slices.Contains(c.waiting, fmt.Sprint(id)), err
}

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

// read needs a session with an open transaction.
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

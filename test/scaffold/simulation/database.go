package simulation

import (
	"context"
	"database/sql/driver"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file is a database/sql driver that knows the relay's statements by a part of their text.

func (p *process) Connect(context.Context) (driver.Conn, error) { return &conn{process: p}, nil }
func (p *process) Driver() driver.Driver                        { return nil }

func (p *process) isCutOff() bool { return p.crashed || p.databaseDown.contains(p.now()) }

// A conn is a session. Its updates take effect when it commits.
type conn struct {
	*process
	updates []func()
	// pending holds the rows that RunInOrder has updated, as its own transaction sees them.
	pending map[*row]row
}

func (c *conn) Prepare(string) (driver.Stmt, error) { return nil, errors.ErrUnsupported }
func (c *conn) Begin() (driver.Tx, error)           { return nil, errors.ErrUnsupported }
func (c *conn) Close() error                        { return nil }

func (c *conn) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) {
	time.Sleep(50 * c.latency) // long enough for another relay to change what was read before
	return c, nil
}

func (c *conn) Commit() error {
	defer c.Rollback()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.isCutOff() {
		return errConnection
	}
	for _, update := range c.updates {
		update()
	}
	return nil
}

func (c *conn) Rollback() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.updates, c.pending = nil, nil; c.lock == c {
		c.lock = nil
	}
	return nil
}

// takeLock reports whether a statement that waits for the relay's lock can end.
func (c *conn) takeLock() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lock == nil && !c.isCutOff() {
		c.lock = c
	}
	return c.lock == c || c.isCutOff()
}

func (c *conn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (driver.Result, error) {
	for strings.Contains(query, "ON CONFLICT (name) DO UPDATE") && !c.takeLock() {
		if time.Sleep(50 * c.latency); ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch has := func(text string) bool { return strings.Contains(query, text) }; {
	case c.isCutOff():
		return nil, errConnection
	case c.relay.InOrder && has("UPDATE outbox SET"):
		c.recordInOrder(args)
	case has("SET published_at"):
		for _, r := range c.listed(args[0]) {
			c.updates = append(c.updates, func() {
				r.published, r.retryAt = true, 0
				c.checkColumns(r)
			})
		}
	case has("last_error = $1"):
		r := c.rows[number(args[6])-1]
		c.updates = append(c.updates, func() {
			if r.attempts > number(args[5]) || r.parked {
				return
			}
			r.attempts, r.refusals, r.lastError, r.parked = number(args[4]), number(args[2]), args[0].Value.(string), args[3].Value.(bool)
			r.retryAt = c.now() + time.Duration(number(args[1]))*time.Millisecond
			c.checkColumns(r)
		})
	case has("set_config"), has("_relay (name) VALUES"), has("DELETE FROM "):
	default:
		panic("unknown statement: " + query)
	}
	return driver.RowsAffected(0), nil
}

func (c *conn) QueryContext(_ context.Context, query string, args []driver.NamedValue) (driver.Rows, error) {
	time.Sleep(c.latency)
	c.mu.Lock()
	defer c.mu.Unlock()
	var out result
	switch has := func(text string) bool { return strings.Contains(query, text) }; {
	case c.isCutOff():
		return nil, errConnection
	case c.relay.InOrder:
		out = c.selectInOrder(query, args)
	case has("max(position)"):
		out = c.page(number(args[4]), number(args[5])) // they follow those of isOwn
	case has("min(headers)"): // no row is for another destination
		out = result{{int64(0), ""}}
	case has("earlier_bytes"):
		out = messages(c.listed(args[2]))
	case has("FOR UPDATE SKIP LOCKED"):
		if c.lock == nil {
			c.lock, out = c, result{{"relay"}}
		}
	default:
		panic("unknown query: " + query)
	}
	return &out, nil
}

// messages returns the result of selectMessages.
func messages(rows []*row) (out result) {
	slices.SortStableFunc(rows, func(a, b *row) int { return int(min(a.attempts, 1) - min(b.attempts, 1)) })
	room := 2
	for _, r := range rows {
		if r.published || room == 0 {
			continue
		}
		if r.isLarge {
			room--
		}
		out = append(out, []driver.Value{r.position, r.attempts, r.position, r.sequence, "", "", "", false, r.topic, nil, "null"})
	}
	return out
}

// page returns the result of selectPage. Each row has a key, and is the relay's own.
func (w *world) page(after, limit int64) (out result) {
	now, end := w.now(), int64(len(w.rows))
	for end > 0 && w.rows[end-1].committed > now {
		end--
	}
	for _, r := range w.rows[after:] {
		if r.published || r.committed > now || len(out) == int(limit) {
			continue
		}
		var overdue int64
		if r.retryAt != 0 {
			overdue = (now - r.retryAt - time.Millisecond + 1).Milliseconds() // never rounded up
		}
		out = append(out, []driver.Value{r.position, r.sequence, "key", "a topic", r.attempts, r.refusals, r.parked, overdue, end, "", true})
	}
	return out
}

// listed returns the rows whose positions are in an array literal.
func (w *world) listed(array driver.NamedValue) (rows []*row) {
	for text := range strings.SplitSeq(strings.Trim(array.Value.(string), "{}"), ",") {
		position, _ := strconv.Atoi(text)
		rows = append(rows, w.rows[position-1])
	}
	return rows
}

func number(arg driver.NamedValue) int64 { return arg.Value.(int64) }

type result [][]driver.Value

func (r *result) Close() error { return nil }

func (r *result) Columns() []string {
	if len(*r) == 0 {
		return nil
	}
	return make([]string, len((*r)[0]))
}

func (r *result) Next(dest []driver.Value) error {
	if len(*r) == 0 {
		return io.EOF
	}
	copy(dest, (*r)[0])
	*r = (*r)[1:]
	return nil
}

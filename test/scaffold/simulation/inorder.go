package simulation

import (
	"database/sql/driver"
	"strconv"
	"strings"
	"time"
)

// This file simulates the database for RunInOrder, the generated relay that keeps the order of each key.
// The names of statements are those in the template ordered.go.tmpl.
//
// The key of a message is its field sequence. A key is held while one of its waiting messages has a failed
// attempt. The relay retries only the oldest message of a held key, and meanwhile sends those of other
// keys.

// InOrderType is the type of all its messages.
const InOrderType = "a type"

// view returns r as the transaction of c sees it, with the updates that c has not committed yet.
func (c *conn) view(r *row) row {
	if updated, ok := c.pending[r]; ok {
		return updated
	}
	return *r
}

// recordInOrder simulates one of two updates, which it tells apart by the number of arguments:
// recordSent(position), and recordFailure(error, parked, delay in milliseconds, position). The change is
// visible to c at once, and to other connections after the commit.
func (c *conn) recordInOrder(args []driver.NamedValue) {
	position := number(args[len(args)-1])
	stored := c.rows[position-1]
	updated := c.view(stored)
	updated.published = len(args) == 1
	if !updated.published {
		updated.attempts++
		updated.lastError = args[0].Value.(string)
		updated.parked = args[1].Value.(bool)
		updated.retryAt = c.now() + time.Duration(number(args[2]))*time.Millisecond
	}
	if c.pending == nil {
		c.pending = map[*row]row{}
	}
	c.pending[stored] = updated
	c.updates = append(c.updates, func() {
		// Copy only these columns: the other fields of the row may have changed since.
		stored.published = updated.published
		stored.attempts = updated.attempts
		stored.lastError = updated.lastError
		stored.parked = updated.parked
		stored.retryAt = updated.retryAt
		c.checkColumns(stored)
	})
}

// selectInOrder simulates a query, which it identifies by a part of its text.
func (c *conn) selectInOrder(query string, args []driver.NamedValue) result {
	if strings.Contains(query, "FOR UPDATE") {
		return c.selectListed(args[0])
	}
	return c.selectWindow(int(number(args[0])))
}

// selectWindow returns the oldest rows that c sees as unpublished.
func (c *conn) selectWindow(limit int) (out result) {
	now := c.now()
	for _, stored := range c.rows {
		r := c.view(stored)
		if r.published || r.committed > now || len(out) == limit {
			continue
		}
		overdue := (now - r.retryAt - time.Millisecond + 1).Milliseconds() // never rounded up
		out = append(out, []driver.Value{r.position, InOrderType, r.topic, []byte(r.sequence), r.parked, r.attempts, overdue})
	}
	return out
}

// selectListed returns the waiting messages among the listed ones.
func (c *conn) selectListed(positions driver.NamedValue) (out result) {
	for _, stored := range c.listed(positions) {
		r := c.view(stored)
		if r.published || r.parked {
			continue
		}
		id := strconv.FormatInt(r.position, 10)
		age := (c.now() - r.committed).Milliseconds()
		// The columns are position, id, type, topic, key, payload, attempts and age.
		out = append(out, []driver.Value{r.position, id, InOrderType, r.topic, []byte(r.sequence), nil, r.attempts, age})
	}
	return out
}

package simulation

import (
	"cmp"
	"database/sql/driver"
	"slices"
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

// inOrderLimit is the LIMIT of selectReady and selectRetries.
const inOrderLimit = 100

// selectInOrder simulates a query, which it identifies by a part of its text.
func (c *conn) selectInOrder(query string) (out result) {
	now := c.now()
	ready, held := c.waitingInOrder(now)
	var rows []row
	switch {
	case strings.Contains(query, "NOT IN"): // selectReady
		rows = ready
	case strings.Contains(query, "GROUP BY"): // selectRetries
		rows = dueRetries(held, now)
	default: // fromFailing, which the relay only asks about with EXISTS
		rows = held
	}
	if strings.Contains(query, "SELECT EXISTS") {
		return result{{len(rows) > 0}}
	}
	for _, r := range rows[:min(inOrderLimit, len(rows))] {
		id := strconv.FormatInt(r.position, 10)
		age := (now - r.committed).Milliseconds()
		// The columns are position, id, type, topic, key, payload, attempts and age.
		out = append(out, []driver.Value{r.position, id, "a type", r.topic, []byte(r.sequence), nil, r.attempts, age})
	}
	return out
}

// waitingInOrder returns the waiting messages that c sees, oldest first, divided by whether their key is held.
func (c *conn) waitingInOrder(now time.Duration) (ready, held []row) {
	var waiting []row
	isHeld := map[string]bool{}
	for _, stored := range c.rows {
		r := c.view(stored)
		if r.published || r.parked || r.committed > now {
			continue
		}
		waiting = append(waiting, r)
		if r.attempts > 0 {
			isHeld[r.sequence] = true
		}
	}
	for _, r := range waiting {
		if isHeld[r.sequence] {
			held = append(held, r)
		} else {
			ready = append(ready, r)
		}
	}
	return ready, held
}

// dueRetries returns the first message of each key in held if its retry is due, the most overdue first.
func dueRetries(held []row, now time.Duration) (due []row) {
	seen := map[string]bool{}
	for _, r := range held {
		if !seen[r.sequence] && r.retryAt <= now {
			due = append(due, r)
		}
		seen[r.sequence] = true
	}
	slices.SortStableFunc(due, func(a, b row) int { return cmp.Compare(a.retryAt, b.retryAt) })
	return due
}

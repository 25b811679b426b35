package migration

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Apply executes the migrations on db, and then the given statements. Last, it writes the tool's
// table of versions, unless one of the statements names that table.
func (p *Plan) Apply(db *sql.DB, statements []string) error {
	s := &session{db: db}
	defer s.end()
	for _, script := range p.scripts {
		for _, st := range script.statements {
			err := s.execute(st)
			if err != nil {
				return p.explain(script.name+":"+st.placeOf(err), err)
			}
		}
		if !script.keepsSession {
			s.end()
		}
	}
	s.end()
	for _, text := range statements {
		err := s.execute(statement{sql: text})
		if err != nil {
			return p.explain("a statement after the migrations", err)
		}
	}
	s.end()
	if p.history != nil && !strings.Contains(strings.Join(statements, " "), p.history.table) {
		p.history.write(s)
	}
	return nil
}

// explain returns the server's error with its place, and with the files that were left out, since
// one of those may have what the statement misses.
func (p *Plan) explain(place string, err error) error {
	if p.leftOut == "" {
		return fmt.Errorf("%s: %w", place, err)
	}
	return fmt.Errorf("%s: %w (%s)", place, err, p.leftOut)
}

// placeOf returns the line of the file in which s has the server's error err.
func (s statement) placeOf(err error) string {
	var server interface{ Get(field byte) string } // an error of lib/pq
	if errors.As(err, &server) && server.Get('P') != "" {
		position, _ := strconv.Atoi(server.Get('P')) // counts characters, from 1
		text := []rune(s.sql)
		return strconv.Itoa(s.line + strings.Count(string(text[:max(0, min(position-1, len(text)))]), "\n"))
	}
	last := s.line + strings.Count(s.sql, "\n")
	if s.isSeveral && last > s.line {
		return fmt.Sprintf("%d-%d", s.line, last)
	}
	return strconv.Itoa(s.line)
}

// A session runs statements on one connection, which it opens when it first needs it.
type session struct {
	// db is the pool that the connection comes from.
	db *sql.DB
	// conn is the connection, or nil if none is open.
	conn *sql.Conn
}

// end discards the connection, since a migration may have changed its settings.
func (s *session) end() {
	if s.conn != nil {
		s.conn.Raw(func(any) error { return driver.ErrBadConn }) // makes the pool close the connection
		s.conn = nil
	}
}

// execute runs one statement.
func (s *session) execute(st statement) (err error) {
	ctx := context.Background()
	if s.conn == nil {
		s.conn, err = s.db.Conn(ctx)
	}
	switch {
	case err != nil:
		return err
	case st.isCopy:
		return s.conn.Raw(func(conn any) error { return copyIn(ctx, conn.(driver.Conn), st) })
	}
	_, err = s.conn.ExecContext(ctx, st.sql)
	return err
}

// A copier is a prepared COPY ... FROM STDIN of lib/pq.
type copier interface {
	// CopyData sends text as it is, followed by a line end.
	CopyData(ctx context.Context, text string) (driver.Result, error)
	// Exec ends the rows if it gets no values, and returns the server's verdict on them.
	Exec(values []driver.Value) (driver.Result, error)
}

// copyIn runs a COPY ... FROM STDIN with its rows. conn must be in a transaction.
func copyIn(ctx context.Context, conn driver.Conn, st statement) error {
	prepared, err := conn.Prepare(st.sql)
	if err != nil {
		return err
	}
	defer prepared.Close()
	c, canCopy := prepared.(copier)
	if !canCopy {
		return errors.New("COPY needs the pool that Setup gets. Use that, or make the dump with --inserts")
	}
	for rest := st.rows; rest != ""; {
		row, after, _ := strings.Cut(rest, "\n")
		_, err = c.CopyData(ctx, row)
		if err != nil {
			return err
		}
		rest = after
	}
	_, err = c.Exec(nil)
	return err
}

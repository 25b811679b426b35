package migration

import (
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file extracts the statements that migrate up from the text of one migration file.

// A Dialect is the SQL dialect in which migrations are written.
type Dialect int

const (
	// Postgres reads migrations by the rules of PostgreSQL, such as dollar-quoted strings.
	Postgres Dialect = iota
	// MySQL reads migrations by the rules of MySQL and MariaDB, such as names in backticks.
	MySQL
)

// scan returns the tokens of sql in the dialect d.
func (d Dialect) scan(sql string) sqlscan.Tokens {
	if d == MySQL {
		return sqlscan.MySQL(sql, sqlscan.BackslashEscapes)
	}
	return sqlscan.Postgres(sql)
}

var (
	// marker matches a line with an annotation of goose, sql-migrate, dbmate or tern, such as "--
	// +goose Up", and captures the annotation's words. These tools do not scan SQL to find their
	// annotations, so such a line counts even inside a string or a block comment.
	marker = regexp.MustCompile(`(?i)^\s*--\s*(?:\+goose\s+|\+migrate\s+|migrate:)(\w.*?)\s*$|^---- create above / drop (below)`)
	// noTransaction matches the words of an annotation that asks to run without a transaction.
	noTransaction = regexp.MustCompile(`no ?transaction|transaction:false`)
	// setsDelimiter matches the line "DELIMITER $$", a command of the mysql client, and captures
	// the new delimiter. The server does not know the command, and finds the end of a routine
	// without it.
	setsDelimiter = regexp.MustCompile(`(?i)^DELIMITER +([^\s\w']+)\s*$`)
)

// up returns the SQL of a migration file that applies the migration, without the SQL that undoes
// it. The result is a single string, which PostgreSQL runs as one transaction. If the file asks to
// run without a transaction, the SQL is instead split as goose splits it: after each line that ends
// a statement, except between the annotations StatementBegin and StatementEnd.
func up(text string, dialect Dialect) ([]string, error) {
	if !utf8.ValidString(text) || strings.Contains(text, "\x00") {
		return nil, errors.New("is not saved as UTF-8")
	}
	s := &splitter{dialect: dialect, delimiter: ";", isUp: true}
	hasTransaction := true
	for _, line := range strings.SplitAfter(strings.TrimPrefix(text, sqlscan.ByteOrderMark), "\n") {
		if m := setsDelimiter.FindStringSubmatch(line); m != nil && !s.endsInsideToken() {
			s.endSection()
			s.delimiter = m[1]
			continue
		}
		m := marker.FindStringSubmatch(line)
		if m == nil {
			s.section.WriteString(line)
			continue
		}
		s.endSection()
		words := strings.ToLower(m[1] + m[2])
		switch first, _, _ := strings.Cut(words, " "); first {
		case "up", "down", "below":
			s.isUp = first == "up"
		case "statementbegin":
			s.isInBlock = true
		case "statementend":
			s.isInBlock = false
			s.endStatement()
		case "envsub":
			return nil, errors.New("takes values from the environment, so Setup must call goose itself")
		}
		if s.isUp && noTransaction.MatchString(words) {
			hasTransaction = false
		}
	}
	s.endSection()
	s.endStatement()
	statements := s.statements
	if hasTransaction {
		statements = []string{strings.Join(statements, "")}
	}
	return slices.DeleteFunc(statements, func(sql string) bool { return len(dialect.scan(sql).WithoutBlanks()) == 0 }), nil
}

// A splitter collects the statements of a migration file. It scans the file one section at a time.
// A section is the SQL between two lines that are annotations or DELIMITER commands.
type splitter struct {
	// dialect is the SQL dialect of the file.
	dialect Dialect
	// delimiter ends a statement at the current position in the file. It is ";" until a DELIMITER
	// command changes it.
	delimiter string
	// isUp is true while the lines being read apply the migration, and false after an annotation
	// such as "-- +goose Down".
	isUp bool
	// isInBlock is true between the annotations StatementBegin and StatementEnd.
	isInBlock bool
	// section holds the lines read since the last annotation, such as "-- +goose Up", or DELIMITER
	// command.
	section strings.Builder
	// statement holds the text collected so far for the statement that has not yet ended.
	statement strings.Builder
	// statements holds the finished statements.
	statements []string
}

// endsInsideToken reports whether the SQL since the last annotation or DELIMITER command ends
// inside a string, a quoted name or a comment.
func (s *splitter) endsInsideToken() bool {
	tokens := s.dialect.scan(s.section.String())
	return tokens.At(len(tokens) - 1).IsUnterminated
}

// endSection splits the SQL since the last annotation or DELIMITER command into statements if it
// migrates up, and then empties s.section.
func (s *splitter) endSection() {
	defer s.section.Reset()
	if !s.isUp {
		return
	}
	for _, line := range s.dialect.scan(s.section.String()).Lines() {
		text, endsStatement := withSemicolon(line, s.delimiter)
		s.statement.WriteString(text)
		if endsStatement && !s.isInBlock {
			s.endStatement()
		}
	}
}

// endStatement adds the collected text to the finished statements.
func (s *splitter) endStatement() {
	s.statements = append(s.statements, s.statement.String())
	s.statement.Reset()
}

// withSemicolon reports whether the code of a line ends with the given delimiter, outside strings
// and quoted names. It returns the text of the line, with a semicolon in place of that delimiter.
func withSemicolon(line sqlscan.Tokens, delimiter string) (text string, endsStatement bool) {
	end := len(line)
	for end > 0 && line[end-1].IsBlank() {
		end--
	}
	code, found := strings.CutSuffix(line[:end].String(), delimiter)
	if last := line.At(end - 1).Kind; !found || last == sqlscan.String || last == sqlscan.QuotedName {
		return line.String(), false
	}
	return code + ";" + line[end:].String(), true
}

package migration

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// This file turns the parts of a file that migrate up into the statements to execute.

// A statement is one request to the server.
type statement struct {
	// sql is the text to send.
	sql string
	// line is the number in the file of the first line of sql.
	line int
	// isSeveral is true if sql may hold several statements, so that an error may be in a later line.
	isSeveral bool
	// isCopy is true for PostgreSQL's COPY ... FROM STDIN.
	isCopy bool
	// rows holds the lines of data for a COPY ... FROM STDIN.
	rows string
}

// A located is a piece of a file, with the number of its first line.
type located struct {
	// Piece is the statement.
	sqlscan.Piece
	// line is the number in the file of the statement's first line.
	line int
}

// read returns the script for the file f, which is one of files.
func (t *tool) read(f *file, files []*file, dialect Dialect) (script, error) {
	if f.err != nil {
		return script{}, f.err
	}
	zero := strings.IndexByte(f.text, 0)
	if zero >= 0 {
		return script{}, f.errorAt(f.lineAt(zero), "the file has a zero byte, as one in UTF-16 does. Save it as UTF-8")
	}
	units, err := t.units(f, files)
	if err != nil {
		return script{}, err
	}
	// The output of pg_dump empties search_path. The files after it have been applied later, on
	// another connection, and name their tables without a schema.
	s := script{name: f.name, keepsSession: t.sharesSession && !strings.Contains(f.text, "set_config('search_path', '', false)")}
	s.keepsSession = s.keepsSession || strings.HasPrefix(f.base(), "beforeEachMigrate") // Flyway's place for settings
	for _, u := range units {
		pieces, err := u.pieces(f, dialect)
		if err != nil {
			return script{}, err
		}
		pieces = withJoinedInserts(pieces)
		if dialect == MySQL {
			s.statements = append(s.statements, forMySQL(pieces)...)
		} else {
			s.statements = append(s.statements, forPostgres(pieces, u.transaction, strings.Contains(f.text, "-- PostgreSQL database dump"))...)
		}
	}
	return s, nil
}

// harmlessCommand matches a command of psql that changes nothing in the database, nor in the text
// of later statements. psql's own variables, such as ON_ERROR_STOP, only steer psql.
var harmlessCommand = regexp.MustCompile(`^\\(?:restrict|unrestrict|q?echo|warn|timing|pset|x|set\s+(?:ON_ERROR_STOP|ECHO|QUIET|VERBOSITY))(?:\s[^\\]*)?$`)

// pieces returns the statements of u, which is a part of f. It returns an error for what only the
// tool or a client could run.
func (u unit) pieces(f *file, dialect Dialect) ([]located, error) {
	var all []located
	for _, s := range u.sections {
		line, counted := s.line, 0
		for _, p := range dialect.split(s.text) {
			line += strings.Count(s.text[counted:p.Offset], "\n")
			counted = p.Offset
			variable := u.variableIn(p)
			switch {
			case p.Code == nil && harmlessCommand.MatchString(p.Text):
				continue
			case p.Code == nil:
				return nil, f.errorAt(line, "%s is a command of psql, and no server knows it. Leave it out, or run psql in Setup", strings.Fields(p.Text)[0])
			case variable != "":
				line += strings.Count(p.Text[:strings.Index(p.Text, variable)], "\n")
				return nil, f.errorAt(line, "%s is a placeholder or a part of a template, so Setup must call the service's own tool for its migrations", variable)
			case s.needsSemicolon && !p.HasDelimiter:
				return nil, f.errorAt(line, "the statement does not end in a semicolon, so the migration tool would not run it")
			}
			all = append(all, located{p, line})
		}
	}
	return all, nil
}

// anyVariable matches a placeholder or an action of a template.
var anyVariable = regexp.MustCompile(`\$\{[^{}]*\}|\{\{[^{}]*\}\}`)

// variableIn returns the first text in p that something must replace before p can run, or "". Outside
// strings, such a text is no SQL, whichever tool the file is for.
func (u unit) variableIn(p sqlscan.Piece) string {
	switch {
	case p.Code.Has("{"):
		return anyVariable.FindString(p.Text)
	case u.variable != nil:
		return u.variable.FindString(p.Text)
	}
	return ""
}

const (
	// manyStatements is the number of statements from which a file's INSERTs are sent together. A
	// request for each would use up the test's Timeout in a file with tens of thousands.
	manyStatements = 500
	// maxJoinedSize is the size in bytes up to which INSERTs are joined.
	maxJoinedSize = 16 << 10
)

// withJoinedInserts returns the pieces with neighboring INSERTs joined, if there are many pieces.
// Each INSERT stays in its line, counted from the first of those that it is joined with.
func withJoinedInserts(pieces []located) []located {
	if len(pieces) < manyStatements {
		return pieces
	}
	var all []located
	for i := 0; i < len(pieces); {
		first := pieces[i]
		var text strings.Builder
		text.WriteString(first.Text)
		for i++; i < len(pieces) && first.Code[0].Is("INSERT") && pieces[i].Code[0].Is("INSERT") && text.Len()+len(pieces[i].Text) < maxJoinedSize; i++ {
			previousEnd := pieces[i-1].line + strings.Count(pieces[i-1].Text, "\n")
			text.WriteString(";" + strings.Repeat("\n", pieces[i].line-previousEnd) + pieces[i].Text)
			first.MayBeSeveral = true
		}
		first.Text = text.String()
		all = append(all, first)
	}
	return all
}

// forMySQL returns the statements for the pieces. They need no transaction, since MySQL commits each
// change of the schema anyway.
func forMySQL(pieces []located) []statement {
	var all []statement
	for _, p := range pieces {
		// mysqldump adds these settings for replicas. They concern the whole server, or need a privilege.
		isForReplica := p.Code[0].Is("SET") && p.Code.At(1).Is("@@GLOBAL", "@@SESSION") && p.Code.At(3).Is("GTID_PURGED", "SQL_LOG_BIN")
		if !isForReplica {
			all = append(all, statement{sql: p.Text, line: p.line, isSeveral: p.MayBeSeveral})
		}
	}
	if all == nil {
		return nil
	}
	return append(all, statement{sql: "COMMIT", line: all[len(all)-1].line}) // in case the file has turned autocommit off
}

// forPostgres returns the statements for the pieces, with a BEGIN and a COMMIT where mode asks for
// a transaction. isDump says that pg_dump has written the pieces.
func forPostgres(pieces []located, mode transaction, isDump bool) []statement {
	var all []statement
	isInTx := mode == always || mode != never && len(pieces) > 1
	mustCommit := func(p located) bool {
		return forbidsTransaction(p.Code) || mode == unlessEnumGrows && growsEnum(p.Code)
	}
	if (mode == ifPossible || mode == unlessEnumGrows) && slices.ContainsFunc(pieces, mustCommit) {
		isInTx = false
	}
	for i, p := range pieces {
		begin, commit := statement{sql: "BEGIN", line: p.line}, statement{sql: "COMMIT", line: p.line}
		s := statement{sql: p.Text, line: p.line, isSeveral: p.MayBeSeveral, isCopy: p.IsCopy, rows: p.Rows}
		if isDump && needsOriginalServer(p.Code) {
			s.sql = fmt.Sprintf("DO $optional$ BEGIN %s; EXCEPTION WHEN undefined_object OR insufficient_privilege THEN NULL; END $optional$", p.Text)
		}
		switch {
		case i == 0 && isInTx:
			all = append(all, begin, s)
		case s.isCopy && !isInTx: // the driver copies only in a transaction
			all = append(all, begin, s, commit)
		default:
			all = append(all, s)
		}
		if p.Code[0].Is("BEGIN", "START", "COMMIT", "END", "ROLLBACK", "ABORT") { // the file has transactions of its own
			isInTx = p.Code[0].Is("BEGIN", "START") || p.Code.Has("TO", "CHAIN")
		}
		if i == len(pieces)-1 && isInTx {
			all = append(all, commit)
		}
	}
	return all
}

// forbidsTransaction reports whether PostgreSQL may refuse a statement inside a transaction.
func forbidsTransaction(code sqlscan.Tokens) bool {
	return code[0].Is("VACUUM", "REINDEX", "CLUSTER", "DISCARD") || code[0].Is("CREATE", "DROP", "ALTER") && code.Has("CONCURRENTLY")
}

// growsEnum reports whether a statement is ALTER TYPE ... ADD VALUE.
func growsEnum(code sqlscan.Tokens) bool {
	return code[0].Is("ALTER") && code.At(1).Is("TYPE") && code.Has("ADD") && code.Has("VALUE")
}

// needsOriginalServer reports whether a statement of pg_dump names a role or a setting that the
// test's server may lack. psql goes on if such a statement fails, and it changes no table or key.
func needsOriginalServer(code sqlscan.Tokens) bool {
	setsOwner := code.At(len(code)-3).Is("OWNER") && code.At(len(code)-2).Is("TO")
	return code[0].Is("GRANT", "REVOKE") || code[0].Is("ALTER") && (setsOwner || code.At(1).Is("DEFAULT")) ||
		code[0].Is("SET") && code.At(1).Is("transaction_timeout")
}

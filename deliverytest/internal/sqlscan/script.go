package sqlscan

import (
	"regexp"
	"strings"
)

// This file splits a script as the command-line clients psql and mysql do. Besides SQL, a script
// may have commands for the client and rows of data, which are not made of SQL tokens.

// A Piece is one statement of a script, or one command for the client that runs the script.
type Piece struct {
	// Offset is the index in the script of the first byte of Text.
	Offset int
	// Text is the piece as it is written, without its delimiter and the comments before it.
	Text string
	// Code holds the tokens of a statement without white space and comments. It is nil for a
	// command of psql, such as \connect.
	Code Tokens
	// HasDelimiter is false for a statement that ends only because the script does.
	HasDelimiter bool
	// IsCopy is true for PostgreSQL's COPY ... FROM STDIN.
	IsCopy bool
	// Rows holds the lines of data after a COPY ... FROM STDIN, without the closing line `\.`.
	Rows string
	// MayBeSeveral is true if Text starts with a compound statement of MySQL, and may go on with
	// further statements. Without a DELIMITER command, only the server can tell where the first ends.
	MayBeSeveral bool
}

// PostgresScript returns the statements and commands in a script for psql, such as the output of
// pg_dump. It leaves out empty statements. A semicolon does not end a statement inside parentheses,
// as in CREATE RULE, or inside a routine's BEGIN ATOMIC ... END.
func PostgresScript(script string) []Piece {
	var pieces []Piece
	var open Piece // the statement that has not ended yet, if it has any code
	parentheses, blocks := 0, 0
	inherited := BackslashIsPlain // as in Postgres
	for at := 0; at < len(script); {
		if script[at] == '\\' && open.Code == nil {
			command, _, _ := strings.Cut(script[at:], "\n")
			pieces = append(pieces, Piece{Offset: at, Text: command, HasDelimiter: true})
			at += len(command)
			continue
		}
		t, start := postgresToken(script[at:], inherited), at
		at += len(t.Text)
		if t.IsBlank() && !t.IsUnterminated {
			continue
		}
		inherited = t.escaping
		if t.Is(";") && parentheses <= 0 && blocks == 0 {
			open.HasDelimiter = true
			if open.IsCopy {
				open.Rows, at = copyRows(script, at)
			}
			if open.Code != nil {
				pieces = append(pieces, open)
			}
			open, parentheses = Piece{}, 0
			continue
		}
		previous := open.Code.At(len(open.Code) - 1)
		switch {
		case t.Is("("):
			parentheses++
		case t.Is(")"):
			parentheses--
		case parentheses > 0, previous.Is(".", "AS"): // a keyword may be the name of a column here
		case t.Is("ATOMIC") && previous.Is("BEGIN"), t.Is("CASE") && blocks > 0:
			blocks++
		case t.Is("END") && blocks > 0:
			blocks--
		case t.Is("STDIN") && previous.Is("FROM") && open.Code[0].Is("COPY"):
			open.IsCopy = true
		}
		open.add(script, start, t)
	}
	if open.Code != nil {
		pieces = append(pieces, open)
	}
	return pieces
}

// add extends p by the token t, which is at the index start of script.
func (p *Piece) add(script string, start int, t Token) {
	if p.Text == "" {
		p.Offset = start
	}
	p.Text = script[p.Offset : start+len(t.Text)]
	if !t.IsBlank() || t.IsUnterminated { // the server must see, and refuse, a comment without an end
		p.Code = append(p.Code, t)
	}
}

// copyRows returns the rows of the COPY statement that ends before the index from of script, and
// the index after them. The rows start on the next line, and end at the line `\.` or with the script.
func copyRows(script string, from int) (rows string, end int) {
	_, data, _ := strings.Cut(script[from:], "\n")
	for rest := data; rest != ""; {
		line, after, _ := strings.Cut(rest, "\n")
		if strings.TrimSuffix(line, "\r") == `\.` {
			return data[:len(data)-len(rest)], len(script) - len(after)
		}
		rest = after
	}
	return data, len(script)
}

// delimiterCommand matches the mysql client's command "DELIMITER $$" at the start of a text, and
// captures the new delimiter.
var delimiterCommand = regexp.MustCompile(`^(?i:DELIMITER)[ \t]+([^\s\w'"` + "`" + `]\S*)`)

// MySQLScript returns the statements in a script for the mysql client, such as the output of
// mysqldump. It obeys the DELIMITER commands, and leaves out those and empty statements.
func MySQLScript(script string) []Piece {
	var pieces []Piece
	var open Piece // the statement that has not ended yet, if it has any text
	finish := func() {
		if open.Code != nil {
			pieces = append(pieces, open)
		}
		open = Piece{}
	}
	delimiter := ";"
	next, done := 0, 0 // the index of the next token, and the index after the last delimiter or command
	for _, t := range MySQL(script, BackslashEscapes) {
		next += len(t.Text)
		// A delimiter such as $$ may be a part of a word, or consist of several tokens.
		for start := max(done, next-len(t.Text)); start < next; start = max(done, start) {
			t.Text = script[start:next]
			if t.IsBlank() && !t.IsUnterminated {
				isInsideCode := t.Text == "*/" || t.Kind == Comment && executableComment.MatchString(t.Text)
				if isInsideCode {
					open.add(script, start, t)
				}
				break
			}
			if t.Is("DELIMITER") && (open.Code == nil || open.HasDelimiter) {
				command := delimiterCommand.FindStringSubmatch(script[start:])
				if command != nil {
					finish()
					delimiter, done = command[1], start+len(command[0])
					continue
				}
			}
			before := -1
			if t.Kind != String && t.Kind != QuotedName && t.Kind != Comment {
				before = strings.Index(script[start:min(len(script), next+len(delimiter)-1)], delimiter)
			}
			if before < 0 {
				open.add(script, start, t)
				open.HasDelimiter = false
				break
			}
			if before > 0 {
				open.add(script, start, Token{Kind: t.Kind, Text: t.Text[:before]})
			}
			done = start + before + len(delimiter)
			open.HasDelimiter = true
			open.MayBeSeveral = open.MayBeSeveral || delimiter == ";" && mayBeCompound(open.Code)
			if !open.MayBeSeveral {
				finish()
			}
		}
	}
	finish()
	return pieces
}

// mayBeCompound reports whether a statement of MySQL may go on after its first semicolon. code holds
// its tokens up to there. A wrong true only makes one piece of several statements.
func mayBeCompound(code Tokens) bool {
	if code.At(0).Is("CREATE", "ALTER") {
		return code.Has("TRIGGER", "PROCEDURE", "FUNCTION", "EVENT") && code.Has("BEGIN", "THEN", "LOOP", "REPEAT", "WHILE")
	}
	return code.At(0).Is("IF", "CASE", "LOOP", "REPEAT", "WHILE", "FOR") || code.At(0).Is("BEGIN") && code.At(1).Is("NOT")
}

package sqltext

// This file interprets the parts of a script that are meant for a command-line client, such as psql,
// mysql or sqlcmd. Like those, it looks for them only outside quotes and comments.

import "strings"

// A client holds the text that a reading would send to the server.
type client struct {
	batches []string // the finished ones
	batch   []string // the pieces of the next one
	sent    int      // how much of the source these account for
	// delimiter is set by DELIMITER, unless that is the semicolon.
	delimiter string
	// inCopy reports whether the statement has had the word COPY, and awaitsRows whether STDIN has followed it.
	inCopy, awaitsRows bool
}

// readScript splits a script at GO and at custom delimiters, removes psql's commands and the rows of
// COPY, and puts gaps in place of psql's variables.
func readScript(script string) *reading {
	r := bestReading(script, (*reading).stepInScript)
	r.endBatch(0)
	return r
}

// replace passes n bytes, for which the server gets text.
func (r *reading) replace(n int, text string) {
	r.batch = append(r.batch, r.src[r.sent:r.pos], text)
	r.pos += n
	r.sent = r.pos
}

// endBatch passes a separator of n bytes.
func (r *reading) endBatch(n int) {
	r.replace(n, "")
	r.batches, r.batch = append(r.batches, strings.Join(r.batch, "")), nil
}

// stepInScript is like step, but obeys the commands for the client.
func (r *reading) stepInScript() {
	rest := r.src[r.pos:]
	switch c := rest[0]; {
	case c <= ' ':
		r.pos++
	case r.delimiter != "" && strings.HasPrefix(rest, r.delimiter):
		r.endBatch(len(r.delimiter))
	case nameByte(c):
		r.wordInScript(rest)
	case c == '\\' && len(rest) > 1 && r.startsCommand():
		r.psqlCommand(firstLine(rest))
	case c == ':' && r.variableLen() > 0:
		r.replace(r.variableLen(), string(openGap))
	case c == ';' && r.awaitsRows:
		r.inCopy, r.awaitsRows = false, false
		r.passCopy(";\n")
	case c == ';':
		r.inCopy = false
		r.pos++
	case strings.HasPrefix(rest, "{#"): // a comment of Jinja, which dbt uses
		comment, after, closed := strings.Cut(rest, "#}")
		if !closed {
			r.unclosed = comment
		}
		r.replace(len(rest)-len(after), " ")
	case c == '{': // the quotes in a template's action are not those of SQL
		r.pos += max(1, len(leadingAction.FindString(rest)))
	default:
		r.step()
	}
}

// wordInScript passes the word at the start of rest, or the command that it begins.
func (r *reading) wordInScript(rest string) {
	word := rest[:nameLen(rest)]
	switch {
	case strings.EqualFold(word, "GO") && startsLine(r.src, r.pos) && strings.TrimSpace(firstLine(rest)) == word:
		r.endBatch(len(word))
		return
	case strings.EqualFold(word, "DELIMITER") && startsLine(r.src, r.pos) && r.setDelimiter(firstLine(rest)):
		return
	case strings.EqualFold(word, "COPY"):
		r.inCopy = true
	case strings.EqualFold(word, "STDIN"):
		r.awaitsRows = r.inCopy
	}
	if i := strings.Index(word, r.delimiter); i > 0 { // END$$
		r.pos += i
		return
	}
	r.step()
}

// setDelimiter obeys a line that starts with DELIMITER, unless that is a column or an option of COPY.
func (r *reading) setDelimiter(line string) bool {
	fields := strings.Fields(line)
	if len(fields) < 2 || nameByte(fields[1][0]) || strings.ContainsAny(fields[1], `'",()=`) {
		return false
	}
	if r.delimiter = fields[1]; r.delimiter == ";" {
		r.delimiter = ""
	}
	r.replace(len(line), "")
	return true
}

// startsCommand reports whether the backslash at the position begins a command of psql. Within a
// line, only those count that send a statement, since any other may be part of a misread string.
func (r *reading) startsCommand() bool {
	name := r.src[r.pos+1]
	return name|0x20 == 'g' || (nameByte(name) || name == '!') && startsLine(r.src, r.pos)
}

func (r *reading) psqlCommand(line string) {
	switch name, args, _ := strings.Cut(strings.TrimSpace(line), " "); {
	case name == `\c`, name == `\connect`:
		r.replace(len(line), ";USE "+args+";")
	case name == `\copy` && strings.Contains(strings.ToLower(args), "from stdin"):
		r.passCopy("\n")
	case name[1]|0x20 == 'g': // \g, \gset and \gexec end a statement
		r.replace(len(line), ";")
	default:
		r.replace(len(line), "")
	}
}

// variableLen measures the variable of psql at the position: :name or :"name". It is 0 for the
// colon of a cast, a label or a slice.
func (r *reading) variableLen() int {
	if r.pos > 0 && (r.src[r.pos-1] == ':' || nameByte(r.src[r.pos-1])) {
		return 0
	}
	after := r.src[r.pos+1:]
	if n := nameLen(after); n > 0 {
		return len(":") + n
	}
	if name, ok := strings.CutPrefix(after, `"`); ok && strings.HasPrefix(name[nameLen(name):], `"`) {
		return len(`:""`) + nameLen(name)
	}
	return 0
}

func firstLine(s string) string {
	line, _, _ := strings.Cut(s, "\n")
	return line
}

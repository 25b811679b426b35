package sqltext

// This file removes the rows of data from a script. They can be thousands of times larger than its
// DDL, and each later step would read them again.

import "strings"

// keptInsertBytes is how much of a series of INSERT statements is kept. That is more than a trigger
// or procedure has, whose statements matter.
const keptInsertBytes = 16 << 10

// A rowSpan is a part of a script that only holds data.
type rowSpan struct {
	start, end int
	// head is the text of an INSERT statement before its rows. It is "" for the rows of COPY.
	head string
}

// rowSpans holds the data that a reading has passed.
type rowSpans struct {
	rows []rowSpan
	// insertBytes is the length of the INSERT statements since the last statement of another kind.
	insertBytes int
}

// WithoutRows returns a script with empty lines in place of the rows of COPY and of long series of
// INSERT statements. The result still names each table that they fill.
func WithoutRows(script string) string {
	if len(script) <= keptInsertBytes {
		return script
	}
	var b strings.Builder
	done, named := 0, map[string]bool{}
	for _, span := range bestReading(script, (*reading).stepOverRows).rows {
		b.WriteString(script[done:span.start])
		if span.head != "" && !named[span.head] {
			named[span.head] = true
			b.WriteString(span.head + " ();")
			span.start += len(span.head)
		}
		b.WriteString(strings.Repeat("\n", strings.Count(script[span.start:span.end], "\n")))
		done = span.end
	}
	return b.String() + script[done:]
}

// stepOverRows is like stepInScript, but passes a whole INSERT statement.
func (r *reading) stepOverRows() {
	start := r.pos
	word := r.src[start : start+nameLen(r.src[start:])]
	if !strings.EqualFold(word, "INSERT") || r.delimiter != "" {
		if word != "" && !strings.EqualFold(word, "GO") {
			r.insertBytes = 0
		}
		r.stepInScript()
		return
	}
	head := r.passInsert()
	r.insertBytes += r.pos - start
	if head == "" || r.insertBytes <= keptInsertBytes {
		return
	}
	if last := len(r.rows) - 1; last >= 0 && r.rows[last].head == head && strings.TrimSpace(r.src[r.rows[last].end:start]) == "" {
		r.rows[last].end = r.pos
	} else {
		r.rows = append(r.rows, rowSpan{start, r.pos, head})
	}
}

// passInsert passes the INSERT statement at the position, and returns its text up to the rows.
// It returns "" if the statement has no VALUES, or its end is in doubt.
func (r *reading) passInsert() (head string) {
	start := r.pos
	for r.step(); r.pos < len(r.src); {
		switch c := r.src[r.pos]; {
		case c == ';':
			r.pos++
			return head
		case c == '\\', c == '{': // a command of psql, or a template
			return ""
		case c <= ' ', c == ',', c == '(', c == ')', isDigit(c):
			r.pos++
		case nameByte(c):
			word := r.src[r.pos : r.pos+nameLen(r.src[r.pos:])]
			switch strings.ToUpper(word) {
			case "INSERT", "GO": // T-SQL needs no semicolon
				if startsLine(r.src, r.pos) {
					return head
				}
			case "CREATE", "ALTER", "DROP", "EXEC", "EXECUTE", "USE":
				return ""
			case "VALUES":
				if head == "" {
					head = r.src[start : r.pos+len(word)]
				}
			}
			r.pos += len(word)
		default:
			r.step()
		}
	}
	if r.unclosed != "" {
		return ""
	}
	return head
}

// passCopy passes the rest of the line on which COPY ends, and the rows that follow it. The server gets text instead.
func (r *reading) passCopy(text string) {
	rest := r.src[r.pos:]
	n, rowsEnd := 0, 0
	for line := range strings.Lines(rest) {
		if n += len(line); strings.TrimSpace(line) == `\.` {
			break
		}
		rowsEnd = n
	}
	r.rows = append(r.rows, rowSpan{start: r.pos + len(firstLine(rest)), end: r.pos + rowsEnd})
	r.replace(n, text)
}

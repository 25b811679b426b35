package sqltext

import "strings"

// IsPlainInsert reports whether an ON CONFLICT clause can be appended to text. It must be
// INSERT INTO table (columns) VALUES (row) and nothing else, with numbered placeholders and
// without quoted names, a schema or a subquery.
func IsPlainInsert(text string) bool {
	toks := lex(text)
	if len(toks) < 4 || toks[0].up != "INSERT" || toks[1].up != "INTO" || toks[3].up != "(" {
		return false
	}
	var outer []string // the tokens after the table that are not inside parentheses
	depth, numbered := 0, false
	for i, t := range toks {
		if t.kind == isQuoted || t.up == "SELECT" {
			return false
		}
		numbered = numbered || t.kind == isParam && t.up == "$"
		if t.up == ")" {
			depth--
		}
		if depth == 0 && i >= 3 {
			outer = append(outer, t.up)
		}
		if t.up == "(" {
			depth++
		}
	}
	endsWithRow := toks[len(toks)-1].off == len(strings.TrimRight(text, " \t\r\n"))-1 // not with a comment
	return numbered && endsWithRow && strings.Join(outer, " ") == "( ) VALUES ( )"
}

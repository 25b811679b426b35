package sqlscan

import (
	"regexp"
	"strings"
)

// ByteOrderMark starts the files that some editors save. [MySQL] returns it as a Space token.
const ByteOrderMark = "\uFEFF"

var (
	// executableComment matches the opening of a comment whose content the server runs, such as
	// "/*!40101" or MariaDB's "/*M!".
	executableComment = regexp.MustCompile(`^/\*M?!\d*`)
	// mysqlNumber matches a whole word that is a number. Any other word that starts with a digit,
	// such as 2fa, is a name.
	mysqlNumber = regexp.MustCompile(`^(?:\d+(?:[eE]\d*)?|0x[[:xdigit:]]+|0b[01]+)$`)
)

// MySQL returns the tokens of sql in the dialect of MySQL and MariaDB. escaping is BackslashIsPlain
// for a session whose SQL mode has NO_BACKSLASH_ESCAPES. Text in double quotes is a string, as it
// is without the mode ANSI_QUOTES.
//
// The server runs the content of an executable comment, such as /*!40101 SET NAMES utf8 */. So only
// the two delimiters of such a comment are Comment tokens, and its content is scanned as SQL.
func MySQL(sql string, escaping Escaping) Tokens {
	var tokens Tokens
	inExecutable := false
	for sql != "" {
		var t Token
		switch c := sql[0]; {
		case strings.HasPrefix(sql, ByteOrderMark):
			t = Token{Kind: Space, Text: ByteOrderMark}
		case c <= ' ':
			t = space(sql)
		case c == '#', strings.HasPrefix(sql, "--") && (len(sql) == 2 || sql[2] <= ' '): // 5--1 is a subtraction
			t = lineComment(sql, "\n")
		case c == '/' && executableComment.MatchString(sql):
			t = Token{Kind: Comment, Text: executableComment.FindString(sql)}
			inExecutable = true
		case strings.HasPrefix(sql, "/*"):
			t = delimited(Comment, sql, "/*", "*/")
		case inExecutable && strings.HasPrefix(sql, "*/"):
			t = Token{Kind: Comment, Text: "*/"}
			inExecutable = false
		case c == '`':
			t = quoted(QuotedName, sql, 0, BackslashIsPlain)
		case c == '\'', c == '"':
			t = quoted(String, sql, 0, escaping)
		case c == '?':
			t = Token{Kind: Placeholder, Text: "?"}
		case c == '@':
			t = Token{Kind: Word, Text: sql[:skip(sql, 1, func(c byte) bool { return isInWord(c) || c == '@' })]}
		case isInWord(c):
			t = Token{Kind: Word, Text: sql[:skip(sql, 1, isInWord)]}
			if isDigit(c) && mysqlNumber.MatchString(t.Text) {
				t.Kind = Number
			}
		default:
			t = Token{Kind: Sign, Text: sql[:1]}
		}
		tokens = append(tokens, t)
		sql = sql[len(t.Text):]
	}
	return tokens
}

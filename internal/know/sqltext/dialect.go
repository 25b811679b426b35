package sqltext

import (
	"strings"

	sqllexer "github.com/DataDog/go-sqllexer"
)

// A dialect holds the lexical rules that a text appears to follow. The default is
// PostgreSQL.
type dialect struct {
	dbms  sqllexer.DBMSType
	mysql bool // "x" is a string, # begins a comment, \ escapes
}

func detectDialect(src string) dialect {
	if strings.Contains(src, "`") || isMySQLOnly(strings.ToUpper(src)) {
		return dialect{mysql: true}
	}
	if quotesWithBrackets(src) {
		return dialect{dbms: sqllexer.DBMSSQLServer}
	}
	if strings.Contains(src, `\'`) && !strings.Contains(src, `'\'`) {
		return dialect{} // MySQL's way to write a quote
	}
	return dialect{dbms: sqllexer.DBMSPostgres}
}

func isMySQLOnly(up string) bool {
	return containsAny(up, "ON DUPLICATE KEY", "INSERT IGNORE", "UNIX_TIMESTAMP(", "LAST_INSERT_ID(", "STRAIGHT_JOIN", "UTC_TIMESTAMP(")
}

// quotesWithBrackets reports whether src quotes names in brackets, as opposed to using
// them for a subscript or ARRAY[...].
func quotesWithBrackets(src string) bool {
	for i := 0; i < len(src); i++ {
		if src[i] != '[' || i > 0 && (nameByte(src[i-1]) || strings.IndexByte(")]'\"", src[i-1]) >= 0) {
			continue
		}
		n := 0
		for body := src[i+1:]; n < len(body) && (nameByte(body[n]) || body[n] == ' '); {
			n++
		}
		end := i + 1 + n
		isClosed := n > 0 && end < len(src) && src[end] == ']'
		if isClosed && (src[i+1] < '0' || src[i+1] > '9') { // a digit starts a subscript
			return true
		}
		i += n
	}
	return false
}

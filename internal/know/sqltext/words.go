package sqltext

import (
	"slices"
	"strings"
)

// isReserved reports whether a keyword cannot be an unquoted name, and so ends a name,
// alias or value.
func isReserved(up string) bool {
	switch up {
	case "ALL", "AND", "ANY", "AS", "ASC", "AT", "BETWEEN", "BY", "CASE", "COLLATE", "CONFLICT", "CROSS", "DEFAULT",
		"DELETE", "DESC", "DISTINCT", "DO", "DUPLICATE", "ELSE", "END", "EXCEPT", "EXISTS", "FETCH", "FOR", "FORCE", "FROM", "FULL",
		"GROUP", "HAVING", "IF", "ILIKE", "IN", "INNER", "INSERT", "INTERSECT", "INTERVAL", "INTO", "IS", "JOIN",
		"LATERAL", "LEFT", "LIKE", "LIMIT", "LOCK", "MERGE", "NATURAL", "NOT", "NULL", "OFFSET", "ON", "OPTION", "OR", "ORDER", "OUTER",
		"OUTPUT", "OVER", "PARTITION", "RETURNING", "RIGHT", "SELECT", "SET", "SIMILAR", "SKIP", "SOME", "STRAIGHT_JOIN",
		"TABLESAMPLE", "THEN", "TOP", "TRUE", "FALSE", "UNION", "UPDATE", "USE", "USING", "VALUES", "WHEN", "WHERE",
		"WINDOW", "WITH", "XOR", "ZONE", "REGEXP", "RLIKE", "GLOB", "ESCAPE", "NOWAIT", "OVERRIDING":
		return true
	}
	return false
}

// isWriteVerb reports whether a keyword starts a statement that changes rows.
func isWriteVerb(up string) bool {
	return oneOf(up, "INSERT", "UPDATE", "DELETE", "MERGE", "REPLACE", "UPSERT")
}

// startsClause reports whether a keyword ends a WHERE clause, a SET clause or a list of
// tables.
func startsClause(up string) bool {
	switch up {
	case "WHERE", "SET", "GROUP", "ORDER", "HAVING", "LIMIT", "OFFSET", "FETCH", "FOR", "LOCK", "UNION", "INTERSECT",
		"EXCEPT", "MINUS", "WINDOW", "RETURNING", "OUTPUT", "SELECT", "ON", "OPTION", "WHEN", "DO", "QUALIFY", "ALLOW", "BYPASS", "USING":
		return true
	}
	return false
}

// isClockWord reports whether a keyword yields the current time without parentheses.
func isClockWord(up string) bool {
	return oneOf(up, "CURRENT_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME", "LOCALTIMESTAMP", "LOCALTIME", "SYSDATE", "SYSTIMESTAMP",
		"UTC_TIMESTAMP", "UTC_DATE", "UTC_TIME")
}

// isClockFunc reports whether a function returns the current time.
func isClockFunc(up string) bool {
	return isClockWord(up) || oneOf(up, "NOW", "CLOCK_TIMESTAMP", "STATEMENT_TIMESTAMP", "TRANSACTION_TIMESTAMP", "GETDATE", "GETUTCDATE", "SYSDATETIME",
		"SYSUTCDATETIME", "SYSDATETIMEOFFSET", "CURDATE", "CURTIME", "NOW64", "TODAY", "TIMEOFDAY",
		"PENDING_COMMIT_TIMESTAMP", "CLUSTER_LOGICAL_TIMESTAMP", "CURRENT_DATETIME")
}

// isTimeFunc reports whether a function returns the current time if its argument is 'now'
// or missing.
func isTimeFunc(up string) bool {
	return oneOf(up, "DATETIME", "DATE", "TIME", "JULIANDAY", "STRFTIME", "UNIXEPOCH", "UNIX_TIMESTAMP")
}

// isConversion reports whether a function returns its argument in another form.
func isConversion(up string) bool {
	return oneOf(up, "CAST", "TRY_CAST", "SAFE_CAST", "CONVERT", "LOWER", "UPPER", "TRIM", "LTRIM", "RTRIM", "BTRIM", "NULLIF", "COALESCE", "IFNULL", "ISNULL", "NVL",
		"TO_TIMESTAMP", "TO_DATE", "TO_CHAR", "TO_NUMBER", "TO_JSON", "TO_JSONB", "FROM_UNIXTIME", "STR_TO_DATE",
		"UNIX_TIMESTAMP", "UUID_TO_BIN", "BIN_TO_UUID", "UNHEX", "HEX", "JSON", "JSONB", "PARSE_JSON", "DECODE", "ENCODE", "MD5", "SHA1",
		"SHA256", "SHA2", "UNNEST", "ARRAY", "DATE", "DATETIME", "TIMESTAMP", "TIME", "UUID", "ROW", "ANY", "ABS", "ROUND",
		"DATE_TRUNC", "DATE_FORMAT", "DATETRUNC", "TIMEZONE", "EXTRACT", "TOUUID", "TIMESTAMP_MILLIS", "TIMESTAMP_MICROS", "TIMESTAMP_SECONDS", "STRING_TO_ARRAY",
		"DATE_ADD", "DATE_SUB", "DATEADD", "ADDTIME", "MAKE_INTERVAL",
		"JSON_ARRAY_ELEMENTS", "JSONB_ARRAY_ELEMENTS", "JSON_EXTRACT", "JSON_UNQUOTE", "JSON_VALUE")
}

// TriesLock reports whether s takes an advisory lock only if that is free, and returns whether it has.
func (s *Statement) TriesLock() bool { return strings.HasPrefix(s.LockFunc, "PG_TRY_ADVISORY_") }

// isAdvisoryLock reports whether a function locks a number or a name.
func isAdvisoryLock(up string) bool {
	if strings.HasPrefix(up, "PG_ADVISORY_") || strings.HasPrefix(up, "PG_TRY_ADVISORY_") {
		return !strings.Contains(up, "UNLOCK")
	}
	return up == "GET_LOCK" || up == "SP_GETAPPLOCK"
}

func containsAny(s string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s, part) })
}

func oneOf(word string, words ...string) bool { return slices.Contains(words, word) }

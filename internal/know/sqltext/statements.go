package sqltext

import "slices"

// splitStatements splits tokens into statements. A semicolon inside a routine's body doesn't
// end it.
func splitStatements(toks []token) [][]token {
	var out [][]token
	lo, depth, blocks := 0, 0, 0
	for i, tok := range toks {
		switch tok.up {
		case "(":
			depth++
		case ")":
			depth--
		case "BEGIN", "CASE":
			if definesRoutine(toks[lo:i]) {
				blocks++
			}
		case "END":
			if blocks > 0 && !endsControlFlow(toks, i+1) {
				blocks--
			}
		case ";":
			if blocks == 0 {
				out = append(out, toks[lo:i])
				lo, depth = i+1, 0
			}
		case "IF":
			if depth <= 0 && i > lo && condition(toks, i+1) {
				out = append(out, toks[lo:i])
				lo = i
			}
		}
	}
	return append(out, toks[lo:])
}

// definesRoutine reports whether a statement makes a trigger, a function or a procedure.
func definesRoutine(toks []token) bool {
	if len(toks) == 0 || !isDDLVerb(toks[0].up) {
		return false
	}
	isRoutine := func(t token) bool { return oneOf(t.up, "TRIGGER", "FUNCTION", "PROCEDURE", "PROC", "EVENT") }
	return slices.ContainsFunc(toks[:min(len(toks), 8)], isRoutine)
}

// endsControlFlow reports whether the END before i closes a construct whose start is not
// counted.
func endsControlFlow(toks []token, i int) bool {
	if i >= len(toks) {
		return false
	}
	return oneOf(toks[i].up, "IF", "LOOP", "WHILE", "REPEAT", "FOR")
}

// condition reports whether the IF before i is one of SQL Server's, which begins a
// statement without a semicolon before it.
func condition(toks []token, i int) bool {
	if i < len(toks) && toks[i].up == "NOT" {
		i++
	}
	return i+1 < len(toks) && (toks[i].up == "@@ROWCOUNT" || toks[i].up == "EXISTS" && toks[i+1].up == "(")
}

// stripControlFlow removes IF, ELSE, BEGIN ... END and batch separators around statements.
func stripControlFlow(segments [][]token) [][]token {
	var out [][]token
	slices.Reverse(segments)
	blocks := 0
	for len(segments) > 0 {
		s := segments[len(segments)-1]
		segments = segments[:len(segments)-1]
		if len(s) == 0 {
			continue
		}
		n := 0
		switch s[0].up {
		case "ELSE":
			n = 1
		case "BEGIN":
			if n = block(s); n > 0 {
				blocks++
			}
		case "END":
			if blocks > 0 {
				n, blocks = endLen(s), blocks-1
			}
		case "IF":
			n = body(s)
			out = append(out, s[:n])
		}
		if n == 0 {
			out = append(out, s)
			continue
		}
		before, after := elseOf(s[n:])
		segments = append(segments, after, before)
	}
	return out
}

// endLen returns the number of tokens that end a block.
func endLen(s []token) int {
	if len(s) > 1 && (s[1].up == "TRY" || s[1].up == "CATCH") {
		return 2
	}
	return 1
}

// block returns the number of tokens in a BEGIN that starts a block rather than a
// transaction.
func block(s []token) int {
	if len(s) < 2 {
		return 0
	}
	switch up := s[1].up; up {
	case "TRY", "CATCH", "BATCH":
		return 2
	case "UNLOGGED", "COUNTER":
		return min(3, len(s))
	case "SELECT", "SET", "DECLARE", "IF", "EXEC", "EXECUTE":
		return 1
	default:
		if isWriteVerb(up) {
			return 1
		}
	}
	return 0
}

// body returns the index of the statement that an IF guards.
func body(s []token) int {
	depth := 0
	for i, t := range s {
		switch {
		case t.up == "(":
			depth++
		case t.up == ")":
			depth--
		case depth != 0:
		case t.up == "THEN":
			return i + 1
		case isWriteVerb(t.up), oneOf(t.up, "BEGIN", "SELECT", "EXEC", "EXECUTE", "SET", "RETURN"):
			return i
		}
	}
	return len(s)
}

// elseOf splits a statement from the ELSE that follows it.
func elseOf(s []token) (before, after []token) {
	cases := 0
	for i, t := range s {
		switch t.up {
		case "CASE":
			cases++
		case "END":
			cases = max(0, cases-1)
		case "ELSE":
			if cases == 0 {
				return s[:i], s[i:]
			}
		}
	}
	return s, nil
}

package sqltext

import (
	"slices"
)

// ParsePartiQL is like [Parse] for one statement of DynamoDB, whose updates differ from those of SQL:
//
//	UPDATE parcels SET fee = fee + ? SET labels = set_add(labels, ?) WHERE id = ?
func ParsePartiQL(parts ...Part) Statement {
	toks := lex(join(parts))
	if len(toks) == 0 {
		return Statement{Verb: VerbUnknown}
	}
	removes := slices.ContainsFunc(toks, func(t token) bool { return t.up == "REMOVE" })
	joinUpdateClauses(toks)
	s := parse(toks)[0]
	if removes || s.Verb == VerbInsert {
		s.Partial = true // s.Set lists neither removed attributes nor those of a new item
	}
	for i, c := range s.Set {
		// These functions keep the other members of a set, and a second run changes nothing.
		// Their first argument is assumed to be the assigned attribute.
		if oneOf(c.Ref, "set_add", "set_delete") {
			s.Set[i].Ref, s.Set[i].Settles = Appends, true
		}
	}
	return s
}

// joinUpdateClauses rewrites the SET and REMOVE clauses in toks to the single SET clause of SQL.
// "SET a = 1 SET b = 2 REMOVE c" becomes "SET a = 1, b = 2, c", of which the parser ignores c.
func joinUpdateClauses(toks []token) {
	comma := lex(",")[0]
	isFirst := true
	for i, tok := range toks {
		if !oneOf(tok.up, "SET", "REMOVE") {
			continue
		}
		if isFirst {
			toks[i].up = "SET"
			isFirst = false
		} else {
			toks[i] = comma
		}
	}
}

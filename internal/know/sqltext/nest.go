package sqltext

import "slices"

// text is one statement's tokens and how they nest.
type text struct {
	toks []token
	// match has for each opener the index of what closes it, the end if nothing
	// does; for others their own index. Openers are brackets and CASE.
	match []int
	// parent is the opener that a token stands in, -1 at the top.
	parent []int
	// data is the nearest opener, the token itself included, whose first word
	// changes rows; -1 if there is none.
	data []int
	// level counts the queries around a token.
	level []int

	overview
	refs       []ref
	places     []int // where a nested query or a function stands for a table
	ctes       []cte
	from       map[int]int       // the first FROM of each group
	reads      map[int]ref       // see read
	foreigners map[string]bool   // see names
	sources    map[string]source // see derive
	aliases    map[string]string // of CTEs among the sources
}

// span is a range of tokens.
type span struct{ lo, hi int }

func (s span) empty() bool { return s.lo >= s.hi }

// nest matches the opening and closing tokens.
func nest(toks []token) *text {
	n := len(toks)
	t := &text{toks: toks, match: make([]int, n), parent: make([]int, n), data: make([]int, n), level: make([]int, n)}
	var stack []int
	open := map[string]int{}
	for i, tok := range toks {
		for c := closer(tok.up); c != "" && open[c] > 0; {
			top := stack[len(stack)-1]
			stack = stack[:len(stack)-1]
			t.match[top] = i
			open[toks[top].up]--
			if toks[top].up == c {
				break
			}
		}
		t.match[i], t.parent[i], t.data[i] = i, -1, -1
		if len(stack) > 0 {
			up := stack[len(stack)-1]
			t.parent[i], t.data[i], t.level[i] = up, t.data[up], t.level[up]
		}
		if oneOf(tok.up, "(", "[", "{", "CASE") {
			t.match[i] = n
			open[tok.up]++
			stack = append(stack, i)
			t.opened(i)
		}
	}
	return t
}

// opened records the kind of group that starts at i.
func (t *text) opened(i int) {
	if t.toks[i].up != "(" || !t.query(i+1) {
		return
	}
	t.level[i]++
	if isWriteVerb(t.at(i+1).up) && t.at(i+2).up != "(" {
		t.data[i] = i
	}
}

// closer returns the kind of group that a token closes, or "".
func closer(up string) string {
	switch up {
	case ")":
		return "("
	case "]":
		return "["
	case "}":
		return "{"
	case "END":
		return "CASE"
	}
	return ""
}

// at returns the token at i, and an empty one outside the text.
func (t *text) at(i int) token {
	if i < 0 || i >= len(t.toks) {
		return token{}
	}
	return t.toks[i]
}

// is reports whether the tokens at i are these words.
func (t *text) is(i int, words ...string) bool {
	for k, w := range words {
		if t.at(i+k).up != w {
			return false
		}
	}
	return true
}

// next steps over a token, and over all of a group.
func (t *text) next(i int) int { return t.match[i] + 1 }

// group returns what stands inside the opener at i, or the whole text for -1.
func (t *text) group(i int) span {
	if i < 0 {
		return span{0, len(t.toks)}
	}
	return span{i + 1, t.match[i]}
}

// isCall reports whether a span is one token followed by a list in parentheses.
func (t *text) isCall(s span) bool { return t.at(s.lo+1).up == "(" && t.next(s.lo+1) >= s.hi }

// whole reports whether a span is one pair of parentheses.
func (t *text) whole(s span) bool {
	return s.hi-s.lo >= 2 && t.toks[s.lo].up == "(" && t.match[s.lo] >= s.hi-1
}

// bare removes the parentheses around a span.
func (t *text) bare(s span) span {
	for t.whole(s) {
		hi := s.hi
		if t.match[s.lo] == s.hi-1 {
			hi--
		}
		s = span{s.lo + 1, hi}
	}
	return s
}

// find returns the first token of a span, outside of groups, that is one of the
// words, or s.hi.
func (t *text) find(s span, words ...string) int {
	for i := s.lo; i < s.hi; i = t.next(i) {
		if slices.Contains(words, t.toks[i].up) {
			return i
		}
	}
	return s.hi
}

// clause returns the part of s before the next clause begins.
func (t *text) clause(s span) span {
	for i := s.lo; i < s.hi; i = t.next(i) {
		if t.ends(i) {
			return span{s.lo, i}
		}
	}
	return s
}

// ends reports whether a clause begins at i. A keyword that is compared, assigned
// or qualified is a column: offset = ?.
func (t *text) ends(i int) bool {
	tok, after := t.toks[i], t.at(i+1)
	if tok.kind != isWord || t.at(i-1).up == "." || after.up == "." {
		return false
	}
	if after.kind == isOp && after.up != "*" && after.up != "@" {
		return false
	}
	switch tok.up {
	case "FROM":
		return t.at(i-1).up != "DISTINCT"
	case "IF": // Cassandra's condition
		return after.up != "("
	case "LOCK":
		return after.up == "IN"
	}
	return startsClause(tok.up)
}

// split splits a span at a separator outside of groups.
func (t *text) split(s span, separator string) []span {
	var out []span
	for !s.empty() {
		end := t.find(s, separator)
		out, s.lo = append(out, span{s.lo, end}), end+1
	}
	return out
}

func (t *text) commas(s span) []span { return t.split(s, ",") }

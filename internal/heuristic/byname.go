package heuristic

import "strings"

func IsTxHelper(verb string) bool {
	l := strings.ToLower(verb)
	return HasAny(l, "intx", "withtx", "intransaction", "withtransaction", "withintransaction", "runtx", "atomic") || l == "transaction" || l == "transact"
}

func HasAny(s string, words ...string) bool {
	for _, w := range words {
		if strings.Contains(s, w) {
			return true
		}
	}
	return false
}

// StartsWith reports whether a name is one of the verbs or goes on with a word.
func StartsWith(name string, verbs ...string) bool {
	for _, v := range verbs {
		if rest, ok := strings.CutPrefix(name, v); ok && (rest == "" || rest[0] >= 'A' && rest[0] <= 'Z') {
			return true
		}
	}
	return false
}

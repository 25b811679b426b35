package heuristic

import "strings"

// VerifiesByName: a function that is handed in checks the signature.
func VerifiesByName(text string) bool {
	l := strings.ToLower(text[strings.LastIndexByte(text, '.')+1:])
	return l == "verify" || HasAny(l, "parsenotify", "parsewebhook") || HasAny(l, "signature") && HasAny(l, "verify", "check", "valid")
}

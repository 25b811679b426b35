package ir

import "strings"

// WithoutTypeArgs removes all bracketed type arguments from a symbol.
func WithoutTypeArgs(symbol string) string {
	if !strings.Contains(symbol, "[") {
		return symbol
	}
	var b strings.Builder
	depth := 0
	for _, c := range symbol {
		switch c {
		case '[':
			depth++
		case ']':
			depth--
		default:
			if depth == 0 {
				b.WriteRune(c)
			}
		}
	}
	return b.String()
}

func RegisteredKey(symbol string, node int) string { return "registered " + ParamKey(symbol, node) }

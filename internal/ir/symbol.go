package ir

import (
	"strconv"
	"strings"
)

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

// DeclaredName returns the name of the function that contains a closure, or else name itself.
func DeclaredName(name string) string {
	name, _, _ = strings.Cut(name, "$")
	return name
}

// RegisteredKey returns the location key of the handlers that a call node registers.
func RegisteredKey(symbol string, node int) string { return "registered " + ParamKey(symbol, node) }

// ParamKey returns the location key of parameter i of a function.
func ParamKey(symbol string, i int) string { return symbol + "#" + strconv.Itoa(i) }

// FreeKey returns the location key of captured variable i of a closure.
func FreeKey(symbol string, i int) string { return symbol + "@" + strconv.Itoa(i) }

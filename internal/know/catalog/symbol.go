package catalog

import (
	"fmt"
	"go/token"
	"path"
	"regexp"
	"strings"
	"unicode"
)

// ParseSymbol reads a fully qualified name: "example.org/shop/events.Bus.Emit",
// "example.org/shop/events.Emit", or, where a dot in the import path makes that
// ambiguous, "(example.org/shop/events.go.Bus).Emit".
func ParseSymbol(s string) (Symbol, error) {
	if rest, ok := strings.CutPrefix(s, "("); ok {
		return parseMethod(s, rest)
	}
	dir, base := path.Split(s)
	parts := strings.Split(base, ".")
	if len(parts) < 2 {
		return Symbol{}, badSymbol(s)
	}
	sym := Symbol{Name: parts[len(parts)-1]}
	parts = parts[:len(parts)-1]
	if len(parts) > 1 && isTypeName(parts[len(parts)-1]) {
		sym.Type = parts[len(parts)-1]
		parts = parts[:len(parts)-1]
	}
	sym.Package = dir + strings.Join(parts, ".")
	return checked(sym, s)
}

// Qualified returns s in the form that [ParseSymbol] reads without ambiguity, or "" if s is zero.
func (s Symbol) Qualified() string {
	switch {
	case s.Name == "":
		return ""
	case s.Type == "":
		return s.Package + "." + s.Name
	}
	return "(" + s.Package + "." + s.Type + ")." + s.Name
}

func parseMethod(s, rest string) (Symbol, error) {
	receiver, name, ok := strings.Cut(strings.TrimPrefix(rest, "*"), ").")
	dot := strings.LastIndex(receiver, ".")
	if !ok || dot < 0 {
		return Symbol{}, badSymbol(s)
	}
	return checked(Symbol{Package: receiver[:dot], Type: receiver[dot+1:], Name: name}, s)
}

func checked(sym Symbol, s string) (Symbol, error) {
	if sym.Package == "" || strings.HasSuffix(sym.Package, "/") || strings.ContainsAny(sym.Package, " ()*") ||
		!token.IsIdentifier(sym.Name) || sym.Type != "" && !token.IsIdentifier(sym.Type) {
		return Symbol{}, badSymbol(s)
	}
	return sym, nil
}

func badSymbol(s string) error {
	return fmt.Errorf("%q is no import/path.Func or import/path.Type.Method", s)
}

// isTypeName tells a type from a part of an import path's last element:
// "nats.go" and "yaml.v2" end in what is no type.
func isTypeName(s string) bool {
	isVersion := len(s) > 1 && strings.TrimRightFunc(s, unicode.IsDigit) == "v"
	return token.IsIdentifier(s) && !isVersion
}

// anyMethod stands for the methods of a type that have no entry.
const anyMethod = "*"

// parseLocal reads "Type.Method", "Type.*" or "Func" of a library file.
func parseLocal(s string) (Symbol, error) {
	if token.IsIdentifier(strings.TrimSuffix(s, olderForm)) {
		return Symbol{Name: s}, nil
	}
	typ, method, _ := strings.Cut(s, ".")
	if !token.IsIdentifier(typ) || !token.IsIdentifier(method) && method != anyMethod {
		return Symbol{}, fmt.Errorf("%q is no Func or Type.Method", s)
	}
	return Symbol{Type: typ, Name: method}, nil
}

// parseLocalType reads the name of a type in a library file.
func parseLocalType(s string) (Symbol, error) {
	if !token.IsIdentifier(s) {
		return Symbol{}, fmt.Errorf("%q is no type name", s)
	}
	return Symbol{Name: s}, nil
}

// parseQualifiedType reads "example.org/shop/events.Bus".
func parseQualifiedType(s string) (Symbol, error) {
	if dot := strings.LastIndex(s, "."); dot >= 0 {
		if sym, err := checked(Symbol{Package: s[:dot], Name: s[dot+1:]}, s); err == nil {
			return sym, nil
		}
	}
	return Symbol{}, fmt.Errorf("%q is no import/path.Type", s)
}

// Unqualified stands for the package of a name that the settings give without one.
const Unqualified = "_"

// receiverSyntax matches the (*T) of a method, as in bus.(*Bus).Send.
var receiverSyntax = regexp.MustCompile(`(^|\.)\(\*?([^ ()*./]+)\)\.`)

// parseFuncName is like [ParseSymbol], but also reads the short names that reports print, such as
// Emit and (*Bus).Emit. Only the loaded packages show what those stand for; see [Catalog.Renamed].
func parseFuncName(s string) (Symbol, error) {
	if token.IsIdentifier(s) {
		return Symbol{Package: Unqualified, Name: s}, nil
	}
	sym, err := ParseSymbol(receiverSyntax.ReplaceAllString(s, "$1$2."))
	if err != nil {
		return Symbol{}, badSymbol(s)
	}
	return sym, nil
}

// parseTypeName is like parseFuncName for a type.
func parseTypeName(s string) (Symbol, error) {
	if token.IsIdentifier(s) {
		return Symbol{Package: Unqualified, Name: s}, nil
	}
	return parseQualifiedType(s)
}

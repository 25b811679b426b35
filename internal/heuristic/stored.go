package heuristic

import "strings"

// EntityNamed is what rows of a table and values of a type are, by their name.
func EntityNamed(name string) string {
	s := PlainName(name)
	for _, suffix := range []string{"model", "entity", "record", "row", "schema", "document"} {
		if rest := strings.TrimSuffix(s, suffix); rest != "" {
			s = rest
		}
	}
	if rest, ok := strings.CutSuffix(s, "ies"); ok {
		return rest + "y"
	}
	return strings.TrimSuffix(s, "s")
}

package ir

import "strings"

// Names are the names that an effect's table or entity goes by. What a query is built
// with (bson.M, an option) names nothing.
func (e *Effect) Names() []string {
	var out []string
	for _, h := range append([]string{e.Table}, e.Hints...) {
		h = strings.ToLower(h)
		if len(h) > 1 && h != "string" && h != "db" && !strings.HasSuffix(h, "options") && !strings.ContainsAny(h, " ?=*,()") {
			out = append(out, h)
		}
	}
	return out
}

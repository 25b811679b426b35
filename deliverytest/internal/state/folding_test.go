package state

import (
	"fmt"
	"strings"
	"testing"
)

// TestLarge checks that a JSON value gives the same differences whether it is small and is
// flattened into fields, or is large and is kept as one literal.
func TestLarge(t *testing.T) {
	for _, test := range []struct{ name, first, second, got, ignored, want string }{
		{name: "equal", first: `1, "a"`, second: `1, "a"`, got: `1, "a"`},
		{name: "changed", first: `1, "a"`, second: `1, "a"`, got: `1, "b"`, want: "t.body.items.0"},
		{name: "ignored", first: `1, "a"`, second: `1, "a"`, got: `1, "b"`, ignored: "t.body.items.0"},
		{name: "ignored by a star", first: `1, "a"`, second: `1, "a"`, got: `1, "b"`, ignored: "*.items.0"},
		{name: "the ID of its row", first: "1001, 1001", second: "1501, 1501", got: "1002, 1002"},
		{name: "an ID that only the first run has", first: "1001, 1001", second: "1501, 1501", got: "1002, 1001", want: "t.body.items.0"},
		{name: "a time from the clock", first: "1, " + at(0, 0), second: "1, " + at(1, 0), got: "1, " + at(2, 0)},
		{name: "the time of the first run", first: "1, " + at(0, 0), second: "1, " + at(1, 0), got: "1, " + at(0, 0), want: "t.body.items.0"},
	} {
		for _, size := range []int{1, foldSize} {
			read := func(values string) Snapshot {
				id, item, _ := strings.Cut(values, ", ")
				row := fmt.Sprintf(`{"id": %s, "body": {"items": [%s%s]}}`, id, item, strings.Repeat(`, "x"`, size))
				patterns := strings.Fields(test.ignored)
				return Seed{}.Changes(map[string][]string{"t": {row}}).Exposed(patterns).Without(Patterns(patterns))
			}
			if fields := len(read(test.got)[0].Row); size == foldSize && (fields == 2) != (test.ignored == "") {
				t.Errorf("%s: the row has %d fields", test.name, fields)
			}
			if got := compare(nil, "", read(test.first), read(test.second), read(test.got)); got != test.want {
				t.Errorf("%s, size %d: got %q, want %q", test.name, size, got, test.want)
			}
		}
	}
}

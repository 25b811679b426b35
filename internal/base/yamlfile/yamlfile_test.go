package yamlfile

import (
	"strings"
	"testing"
)

func TestLimits(t *testing.T) {
	var stairs strings.Builder
	for i := range 40 {
		stairs.WriteString(strings.Repeat(" ", i) + "a:\n")
	}
	for _, c := range []struct {
		text string
		line int
		want string
	}{
		{"\nrules: " + strings.Repeat("[", 50000) + strings.Repeat("]", 50000), 2, "32 levels of nesting"},
		{strings.Repeat("{a: ", 100), 1, "32 levels of nesting"},
		{strings.Repeat("- ", 100), 1, "32 levels of nesting"},
		{strings.Repeat("? ", 100), 1, "32 levels of nesting"},
		{strings.Repeat("!t ", 100), 1, "32 levels of nesting"},
		{strings.Repeat("-\n", 3000), 2001, "2000 empty values"},
		{stairs.String(), 33, "32 levels of nesting"},
		{strings.Repeat("a: 1\n", maxKeys+1), maxKeys + 1, "10000 keys in a mapping"},
		{strings.Repeat("- a\n", maxItems+1), maxItems + 1, "50000 items in a collection"},
		{strings.Repeat("k", 2000) + ": [a]", 1, "1024 bytes in a key and its parent keys"},
		{strings.Repeat("---\n", 200), 101, "100 documents"},
		{strings.Repeat("[", maxIndicators+1), 1, "1000000 punctuation characters"},
	} {
		_, err := Parse([]byte(c.text))
		if err == nil {
			t.Errorf("%.20q: no error", c.text)
		} else if line, got := Locate(err, 0); line != c.line || got != "exceeds the limit of "+c.want {
			t.Errorf("%.20q: %v, want line %d: %s", c.text, err, c.line, c.want)
		}
	}
}

func TestWideDocumentIsNotDeep(t *testing.T) {
	text := "list:\n" + strings.Repeat("- a: !!str '"+strings.Repeat("[", 40)+"' # {{\n  b: {c: [d], e: f}\n", 100)
	if _, err := Parse([]byte(text)); err != nil {
		t.Error(err)
	}
}

func TestEncodings(t *testing.T) {
	for _, text := range []string{"\ufeffa: 1\r\n", "\xff\xfea\x00:\x00 \x001\x00", "%YAML 1.2\n---\na: 1\n...\n"} {
		if got, err := Parse([]byte(text)); err != nil || len(got) != 1 || got[0].String() != "a: 1" {
			t.Errorf("Parse(%q) = %v, %v", text, got, err)
		}
	}
}

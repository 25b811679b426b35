package sqltext

import (
	"strings"
	"testing"
)

func TestUnlocked(t *testing.T) {
	for text, want := range map[string]string{
		"SELECT 1 FROM a JOIN b ON a.id = b.id FOR UPDATE":                      "",
		"SELECT 1 FROM a x JOIN b ON x.id = b.id FOR NO KEY UPDATE OF x NOWAIT": "b",
		"SELECT 1 FROM a, b, c FOR UPDATE OF a, b":                              "c",
		"SELECT EXISTS (SELECT 1 FROM a FOR UPDATE)":                            "",
		"SELECT (SELECT n FROM a) FROM b FOR UPDATE":                            "a",
		"WITH x AS (SELECT n FROM a) SELECT n FROM x FOR UPDATE":                "a",
		"WITH x AS (SELECT n FROM a FOR UPDATE) SELECT n FROM x":                "",
		"WITH x AS (SELECT id FROM a FOR UPDATE) SELECT n FROM x, a":            "a",
		"SELECT 1 FROM a WITH (UPDLOCK) JOIN b ON a.id = b.id":                  "b",
		"SELECT 1 FROM a LOCK IN SHARE MODE":                                    "",
	} {
		if s := ParseText(text)[0]; s.Lock == LockNone || strings.Join(s.Unlocked, " ") != want {
			t.Errorf("%s: lock %q leaves %q, want %q", text, s.Lock, s.Unlocked, want)
		}
	}
}

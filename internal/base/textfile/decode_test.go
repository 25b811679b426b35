package textfile

import (
	"strings"
	"testing"
)

func TestDecode(t *testing.T) {
	for data, want := range map[string]string{
		"":                                  "",
		"a":                                 "a",
		"a\r\nb\rc\n":                       "a\nb\nc\n",
		"\ufeffa\n\ufeffb":                  "a\nb",
		"\ufeffcaf\xe9":                     "caf\xe9",
		"caf\xe9":                           "caf\xe9",
		"\xff\xfea\x00\r\x00\n\x00\x02\x8a": "a\n訂",
		"\xfe\xff\x00a\x00\r\x00\n\x8a\x02": "a\n訂",
	} {
		if got, err := Decode([]byte(data)); got != want || err != nil {
			t.Errorf("Decode(%q) = %q, %v, want %q", data, got, err, want)
		}
	}
}

func TestDecodeRefusesNUL(t *testing.T) {
	for data, want := range map[string]string{
		"a\r\nb\rc\x00": "line 3 has a NUL byte",
		"a\x00\n\x00":   "line 1 has a NUL byte", // UTF-16 without a byte order mark
	} {
		if _, err := Decode([]byte(data)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("Decode(%q) = %v, want %s", data, err, want)
		}
	}
}

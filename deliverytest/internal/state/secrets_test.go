package state

import (
	"strings"
	"testing"
)

func TestSecretsIn(t *testing.T) {
	for line, want := range map[string]string{
		"database postgres://app:first@db.test:5432/app":                    "first",
		"request map[Authorization:[Bearer sk_1]]":                          "sk_1",
		`Post "https://a.test/bot123456789:AAHabcdefghijklmnop/getMe": EOF`: "bot123456789:AAHabcdefghijklmnop",
		`Get "https://a.test/v1/rates?from=eur&api_key=k1": EOF`:            "k1",
		"getting a token: connection refused":                               "",
	} {
		if got := strings.Join(SecretsIn(line), " "); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

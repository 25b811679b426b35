package state

import "testing"

func TestEnvelope(t *testing.T) {
	for body, want := range map[string]string{
		`{"id": 1}`:                          `{"(key)": "k", "id": 1}`,
		"text":                               `{"(key)": "k", "body": "text"}`,
		"":                                   `{"(key)": "k", "body": ""}`,
		"\x08\xe9\x07\x12\x02o1\x12\x01\xff": `{"(key)": "k", "body.1": 1001, "body.2": "o1", "body.2.1": "\\xff"}`,
		"\x0d\xff\x00\x00\x00":               `{"(key)": "k", "body.1": "\\xff000000"}`,
		"\x12\x05\xff":                       `{"(key)": "k", "body": "\\x1205ff"}`,
		"\x00\x00\xff":                       `{"(key)": "k", "body": "\\x0000ff"}`,
	} {
		if got := Envelope("k", "", nil, []byte(body)).String(); got != want {
			t.Errorf("%q gives %s, want %s", body, got, want)
		}
	}
}

// TestBytes checks that a generated ID inside a binary message is replaced by a placeholder, and
// that a change to another part of the message is still reported.
func TestBytes(t *testing.T) {
	nested := func(fields string) string { return "\x0a" + string(rune(len(fields))) + fields }
	for _, test := range []struct{ name, first, second, got, want string }{
		{"outer fields", "\x08\xe9\x07\x10\x05", "\x08\xdd\x0b\x10\x05", "\x08\xea\x07\x10\x06", "publish:t.body.2"},
		{"a nested ID", nested("\x08\xe9\x07\x12\x08receipts\x18\x05"), nested("\x08\xdd\x0b\x12\x08receipts\x18\x05"), nested("\x08\xea\x87\x01\x12\x08receipts\x18\x05"), ""},
		{"a nested amount", nested("\x08\xe9\x07\x12\x08receipts\x18\x05"), nested("\x08\xdd\x0b\x12\x08receipts\x18\x05"), nested("\x08\xea\x07\x12\x08receipts\x18\x06"), "missing publish:t; extra publish:t"},
		{"a short nested message", nested("\x08\xe9\x07\x10\x05"), nested("\x08\xdd\x0b\x10\x05"), nested("\x08\xea\x07\x10\x06"), "missing publish:t; extra publish:t"},
		{"random bytes", "\xff\x01abc", "\xfe\x02xyz", "\xfd\x03", ""},
		{"a token in other bytes", "\xffreceipts\x01k3j2h\x02\x05", "\xffreceipts\x01p0q9z\x02\x05", "\xffreceipts\x01b7b7b\x02\x05", ""},
		{"an amount beside it", "\xffreceipts\x01k3j2h\x02\x05", "\xffreceipts\x01p0q9z\x02\x05", "\xffreceipts\x01b7b7b\x02\x06", "missing publish:t; extra publish:t"},
	} {
		event := func(body string) Snapshot {
			return Snapshot{{Source: TopicPrefix + "t", Row: Envelope("", "", nil, []byte(body))}}
		}
		if got := compare(nil, "", event(test.first), event(test.second), event(test.got)); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

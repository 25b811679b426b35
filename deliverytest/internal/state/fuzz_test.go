package state

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
)

// sampleBodies holds message bodies in each format that the package reads, as seeds for fuzzing.
var sampleBodies = []string{
	`{"id": 1001, "items": [{"sku": "tea", "n": 2.5}], "note": null, "tags": {}}`,
	`{"data": "eyJuIjogMX0=", "text": "{\"n\": [1]}", "raw": "\\x7b7d"}`,
	`{"id": "0b9e4f52-7c1d-4a36-9f08-5d2e6a7b8c90", "at": "2027-01-05T10:00:07.5Z"}`,
	`{"due": "2027-02-04", "ms": 1799143207123, "no": "INV-20270105-0042"}`,
	"paid on Jan 5, 2027 10:00 <now+2h> <new t.id#2>",
	"\x08\xe9\x07\x12\x02o1\x1a\x05\x08\x01\x12\x01\xff",
	"\xffreceipts\x01k3j2h",
}

// FuzzDecode checks that Decode either names the line of its error, or returns a golden file whose
// rows survive being written and read again.
func FuzzDecode(f *testing.F) {
	position := regexp.MustCompile(`^name:[1-9]\d*: `)
	fuzztest.RunN(f, 1000, []string{version1File, version2File}, func(t *testing.T, data []byte) {
		file, err := Decode("name", data)
		if err != nil {
			if !position.MatchString(err.Error()) {
				t.Errorf("the error %q has no position", err)
			}
			return
		}
		if !utf8.Valid(data) { // Encode replaces the bytes that JSON does not allow.
			return
		}
		file.Version = FileVersion // Encode writes only the sections of the current version.
		encoded := file.Encode()
		again, err := Decode("name", encoded)
		if err != nil {
			t.Fatalf("cannot decode the encoded file: %v\n%s", err, encoded)
		}
		lost, gained := subtract(file.entries, again.entries)
		if len(lost)+len(gained) > 0 || !slices.Equal(file.unchanged, again.unchanged) {
			t.Errorf("the round trip loses %v and gains %v:\n%s", lost, gained, encoded)
		}
	})
}

// FuzzCompareWithGoldenFile checks that a final state can be compared with any golden file that
// Decode accepts, and that each difference has a name and a description.
func FuzzCompareWithGoldenFile(f *testing.F) {
	recorder, final := everyPlaceholder.recorder()
	fuzztest.RunN(f, 150, []string{version1File, version2File}, func(t *testing.T, data []byte) {
		file, err := Decode("name", data)
		if err != nil {
			return
		}
		for _, d := range recorder.Diff(file, final) {
			if d.Name == "" || d.Text == "" {
				t.Errorf("the difference %+v is incomplete", d)
			}
		}
	})
}

// FuzzEnvelope checks that any message body is flattened to a row of valid JSON literals, and that
// the fields of a JSON object do not depend on its white space.
func FuzzEnvelope(f *testing.F) {
	fuzztest.RunN(f, 1000, sampleBodies, func(t *testing.T, body []byte) {
		row := Envelope("", "", nil, body).unfolded()
		if len(row) == 0 || !json.Valid([]byte(row.String())) {
			t.Fatalf("the row %s is empty or is not JSON", row)
		}
		var indented bytes.Buffer
		if bytes.HasPrefix(body, []byte("{")) && utf8.Valid(body) && json.Indent(&indented, body, "", " ") == nil {
			if other := Envelope("", "", nil, indented.Bytes()).unfolded(); !maps.Equal(row, other) {
				t.Errorf("the row is %s, but %s for the indented body", row, other)
			}
		}
	})
}

// FuzzProtobuf checks that the fields that parseProtobuf finds can be encoded and parsed again
// without a change, and that readable turns any bytes into valid UTF-8.
func FuzzProtobuf(f *testing.F) {
	seeds := []string{
		"\x08\xe9\x07\x12\x02o1\x12\x01\xff",
		"\x0a\x07\x08\x01\x12\x03tea\x15\x01\x02\x03\x04\x19\x01\x02\x03\x04\x05\x06\x07\x08",
	}
	fuzztest.Run(f, seeds, func(t *testing.T, body []byte) {
		if text := readable(body); !utf8.ValidString(text) {
			t.Errorf("the readable form %q is not UTF-8", text)
		}
		fields := parseProtobuf(body)
		encoded := []byte{0x08, 0} // With a low first field, the bytes are not taken for text.
		for _, field := range fields {
			if field.content == nil {
				encoded = binary.AppendUvarint(encoded, field.number<<3)
				encoded = binary.AppendUvarint(encoded, field.value)
				continue
			}
			encoded = binary.AppendUvarint(encoded, field.number<<3|2)
			encoded = binary.AppendUvarint(encoded, uint64(len(field.content)))
			encoded = append(encoded, field.content...)
		}
		equal := func(a, b protobufField) bool {
			return a.number == b.number && a.value == b.value && bytes.Equal(a.content, b.content)
		}
		if again := parseProtobuf(encoded); len(again) == 0 || !slices.EqualFunc(fields, again[1:], equal) {
			t.Errorf("the fields %v become %v", fields, again)
		}
	})
}

// FuzzSnapshotEqualsItself checks that a final state differs neither from itself nor from its own
// golden file. The input is stored in a table and published as a message.
func FuzzSnapshotEqualsItself(f *testing.F) {
	fuzztest.RunN(f, 100, sampleBodies, func(t *testing.T, body []byte) {
		e := execution{at: start, runs: func(int, time.Time) Snapshot {
			message := Entry{Source: TopicPrefix + "e", Row: Envelope("", "", nil, body)}
			return append(one(Quote(TextOf(body))), message)
		}}
		recorder, final := e.recorder()
		if d := recorder.Placeholders.Diff(final, final); len(d) > 0 {
			t.Errorf("the final state differs from itself: %s", d[0].Text)
		}
		encoded := recorder.Record(final).Encode()
		file, err := Decode("name", encoded)
		if err != nil {
			t.Fatalf("cannot decode the golden file: %v\n%s", err, encoded)
		}
		if d := recorder.Diff(file, final); len(d) > 0 {
			t.Errorf("the final state differs from its golden file: %s\n%s", d[0].Text, encoded)
		}
	})
}

// FuzzTimes checks each time that is found in a text. The time must be read as the same instant
// from its RFC 3339 form, and its placeholder must name an offset that the time can have.
func FuzzTimes(f *testing.F) {
	seeds := []string{
		"2027-01-05T10:00:07.123456Z", "2027-01-05 10:00:07 +05:30", "due 2027-02-28 23:59-08",
		"1799143207 1799143207123 1799143207.5", "INV-20270105-7 20270105T100007",
	}
	clock := clockAt(start)
	fuzztest.RunN(f, 1500, seeds, func(t *testing.T, text string) {
		for _, token := range slices.DeleteFunc(tokenPattern.FindAllString(text, -1), isUUID) {
			m, ok := parseTimestamp(token)
			if !ok {
				continue
			}
			standard := m.at.Format(time.RFC3339Nano)
			if again, ok := parseTimestamp(standard); !ok || !again.at.Equal(m.at) {
				t.Errorf("%s is read as %s, and that as %v", token, standard, again.at)
			}
			offsets := m.offsets(clock.Began, clock.Ended)
			name := offsets.placeholder(m.form)
			if offset, form, ok := offsetOf(name); !ok || form != m.form || !offsets.has(offset) {
				t.Errorf("%s has the offsets %v, but the placeholder %s", token, offsets, name)
			}
		}
	})
}

// FuzzPatterns checks the patterns of Ignore. The input is a pattern, a source and a field, on
// three lines. A pattern that selects a field must select the fields nested in it, and the quoted
// name of a field must select that field.
func FuzzPatterns(f *testing.F) {
	seeds := []string{
		"audit*\naudit_log\nid", "orders.payload.trace\norders\npayload.trace.id",
		"call:POST a.test/*\ncall:POST a.test/v1/mail\nto", "publish:[a-c]?.\\*\npublish:a1\n*",
	}
	quote := strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`).Replace
	fuzztest.Run(f, seeds, func(t *testing.T, input string) {
		lines := strings.Split(input, "\n")
		if len(lines) != 3 {
			return
		}
		pattern, source, field := lines[0], lines[1], lines[2]
		selects := Patterns([]string{pattern})
		if selects(source, field) && !selects(source, field+".nested") {
			t.Errorf("%q selects %q of %q, but not the field nested in it", pattern, field, source)
		}
		if ok, _ := path.Match(pattern, source); ok && !strings.Contains(pattern, "[") && !selects(source, field) {
			t.Errorf("%q matches %q, but does not select its field %q", pattern, source, field)
		}
		hasEmptyPart := slices.Contains(strings.Split(field, "."), "")
		if own := quote(source + "." + field); !hasEmptyPart && !Patterns([]string{own})(source, field) {
			t.Errorf("%q does not select %q of %q", own, field, source)
		}
	})
}

// FuzzSecretsIn checks that each secret that SecretsIn reports is a part of the text, and that no
// text keeps SecretsIn from finding a secret on the next line.
func FuzzSecretsIn(f *testing.F) {
	seeds := []string{
		"database postgres://app:first@db.test:5432/app", "map[Authorization:[Bearer sk_1]]",
		`Get "https://a.test/bot123456789:AAHabcdefghijklmnop?api_key=k1"`, `{\"token\": \"t0\"} <pwd>p1</pwd>`,
	}
	fuzztest.RunN(f, 1000, seeds, func(t *testing.T, text string) {
		text += "\npassword=hunter2 postgres://app:hunter3@db.test"
		secrets := SecretsIn(text)
		for _, secret := range secrets {
			if secret == "" || !strings.Contains(text, secret) {
				t.Errorf("the secret %q is not a part of the text", secret)
			}
		}
		if !slices.Contains(secrets, "hunter2") || !slices.Contains(secrets, "hunter3") {
			t.Errorf("the secrets %q lack a password of the last line", secrets)
		}
	})
}

package answers

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

// version1 is a file as users may have edited it. It must stay readable.
const version1 = `# head
version: 1
answers:
# about B
- rule: earlyack
  package: p
  function: B
  call: m.Ack # why not Nack?
  effects: [update b (set state), insert a]
  handlers: [B]
  index: 1
  answer: fine
  reason: >-
    two
    lines

# about D
- {rule: missinginbox/no-dedupe, package: p, function: D, call: f, answer: bug}
# tail
`

func read(t *testing.T, text string) *File {
	t.Helper()
	f, err := Read("a.yml", []byte(text))
	if err != nil {
		t.Fatalf("%v in:\n%s", err, text)
	}
	return f
}

func edit(t *testing.T, f *File, changes ...Change) string {
	t.Helper()
	data, err := f.Edit(changes)
	if err != nil {
		t.Fatalf("%+v: %v", changes[0].New, err)
	}
	return string(data)
}

func TestReadVersion1(t *testing.T) {
	want := []Entry{
		{"earlyack", "p", "B", "m.Ack", []string{"insert a", "update b (set state)"}, []string{"B"}, 1, "", Fine, "two lines", ""},
		{Rule: "missinginbox/no-dedupe", Package: "p", Function: "D", Call: "f", Answer: Bug},
	}
	if got := read(t, version1).Entries; !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestEditKeepsComments(t *testing.T) {
	for _, newline := range []string{"\n", "\r\n"} {
		f := read(t, strings.ReplaceAll(version1, "\n", newline))
		changed := f.Entries[0]
		changed.Answer, changed.Reason = Bug, ""
		added := Entry{Rule: "earlyack", Package: "p", Function: "C", Call: "f", Answer: Bug}
		rest := edit(t, f, Change{&f.Entries[0], &changed}, Change{New: &added})
		for _, part := range []string{"# head", "# about B", "# why not Nack?", "function: B", "function: C", "# about D", "- {rule:", "# tail"} {
			var found bool
			if _, rest, found = strings.Cut(rest, part); !found {
				t.Fatalf("%q is missing or out of order", part)
			}
		}
		if rest != newline {
			t.Errorf("the file ends in %q", rest)
		}
	}
}

func TestEditEmptyFiles(t *testing.T) {
	e := Entry{Rule: "earlyack", Package: "p", Function: "F", Call: "f", Answer: Bug}
	for _, text := range []string{"", "# c", "version: 1", "version: 1\nanswers: [] # c\n", "answers:\nversion: 1\n"} {
		f := read(t, edit(t, read(t, text), Change{New: &e}))
		if len(f.Entries) != 1 || len(read(t, edit(t, f, Change{Old: &e})).Entries) != 0 {
			t.Errorf("%q: got %+v", text, f.Entries)
		}
	}
}

func TestAnyTextRoundTrips(t *testing.T) {
	parts := []string{"a", "no", "1", " ", ": ", " #", "-", "\n", "\x1b", `"`, "'", `\`, "*", "(", ")", "[", "{", ",", ".", "é", "\u2028", "<", "e3"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 500 {
		text := "x"
		for range random.IntN(5) {
			text = parts[random.IntN(len(parts))] + text + parts[random.IntN(len(parts))]
		}
		e := Entry{Rule: "r", Package: "p", Function: text, Call: text, Effects: []string{text}, Answer: Bug, Reason: text}
		if got := read(t, edit(t, &File{}, Change{New: &e})).Entries[0]; !reflect.DeepEqual(got, e) {
			t.Fatalf("got %#v, want %#v", got, e)
		}
	}
}

func TestMistakes(t *testing.T) {
	const start, site = "version: 1\nanswers:\n", "- {rule: r, package: p, function: F, call: f, "
	for text, want := range map[string]string{
		"answers: []":                  "a.yml:1: version: 1 is missing",
		"other: 1\nversion: 2":         "a.yml:2: version 2 is not supported",
		"version: 1\nanswer: []":       "a.yml:2: unknown key answer",
		start + "- {answer: bug}":      "a.yml:3: rule is missing",
		start + "-":                    "a.yml:3: ",
		start + site + "answer: fine}": "a.yml:3: the answer fine needs a reason",
		start + site + "answer: ok}":   "a.yml:3: answer must be bug, fine or accept",
		start + site + "anser: bug}":   "a.yml:3: unknown field",
		start + site + "answer: bug}\n" + site + "answer: fine, reason: r}":        "a.yml:4: the site has another answer in line 3",
		start + "<<<<<<< HEAD\n" + site + "answer: bug}\n=======\n>>>>>>> other\n": "a.yml:3: unresolved merge conflict",
	} {
		if _, err := Read("a.yml", []byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
}

package sqltext

import (
	"slices"
	"strings"
	"unicode"
)

// A StoredWriter is a routine, trigger, rule or event of the schema whose code has a write.
type StoredWriter struct {
	Name string
	// words holds the lower-case words of its definition, with those in its strings.
	words map[string]bool
}

// StoredWriters returns the writers that the scripts define. A later script may have dropped one.
func StoredWriters(scripts []string) (writers []StoredWriter) {
	for _, script := range scripts {
		read := readScript(clean(script))
		for _, batch := range read.batches {
			for _, toks := range splitStatements(read.lex(batch)) {
				if w, ok := readStoredWriter(toks); ok {
					writers = append(writers, w)
				}
			}
		}
	}
	return writers
}

func readStoredWriter(toks []token) (StoredWriter, bool) {
	kind := slices.IndexFunc(toks, func(t token) bool {
		return oneOf(t.up, "FUNCTION", "PROCEDURE", "TRIGGER", "RULE", "EVENT", "TABLE", "VIEW", "INDEX")
	})
	if kind < 0 || toks[0].up != "CREATE" || oneOf(toks[kind].up, "TABLE", "VIEW", "INDEX") {
		return StoredWriter{}, false
	}
	r := &ddlReader{db: new(database), toks: toks[kind+1:]}
	w := StoredWriter{Name: r.objectName().name, words: map[string]bool{}}
	for _, t := range r.toks {
		for word := range strings.FieldsFuncSeq(strings.ToLower(t.text), separatesWords) {
			w.words[word] = true
		}
	}
	// UPDATE and INSERT also name the event of a trigger, so these tell a write better.
	return w, w.words["set"] || w.words["insert"] && w.words["into"]
}

func separatesWords(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }

// MaySet reports whether the code names a column, and either names its table or may build that name.
func (w StoredWriter) MaySet(table, column string) bool {
	isDynamic := w.words["execute"] || w.words["exec"]
	return w.words[strings.ToLower(column)] && (w.words[strings.ToLower(table)] || isDynamic)
}

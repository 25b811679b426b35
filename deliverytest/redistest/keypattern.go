package redistest

import (
	"regexp"
	"strconv"
	"strings"
)

// A key identifies a Redis key on a server.
type key struct {
	// db is the number of the key's database, as SELECT takes it.
	db int

	// name is the key's name, which may hold any bytes.
	name string
}

// A naming turns Redis keys into key patterns, such as "lock:order:*" for "lock:order:17". Unlike a
// key, a key pattern is the same in every run.
type naming struct {
	// isWord reports whether a part of a key is a fixed word such as "order" rather than an ID, as
	// [op.Host.IsWord] does.
	isWord func(string) bool
}

var (
	// part matches either one divider, such as ":", or the text of a key between two dividers.
	part = regexp.MustCompile(`[^` + dividers + `]+|.`)

	// stars matches several stars in a key pattern that only dividers separate, such as "*.*.*".
	// They are merged into one star, because an ID may itself contain a varying number of dividers.
	stars = regexp.MustCompile(`\*(?:[` + dividers + `]+\*)+`)
)

// dividers holds the characters that separate the parts of a Redis key.
const dividers = `:/|.{}#=@`

// keyPattern returns the name of k with a star in place of each part that is not a fixed word, such
// as "lock:order:*" for "lock:order:17". For a key outside database 0, it appends "@" and the
// number of the database.
func (n *naming) keyPattern(k key) string {
	parts := part.FindAllString(k.name, -1)
	for i, text := range parts {
		switch {
		case strings.Contains(dividers, text[:1]), n.isWord(text):
		case i == 0:
			parts[i] = n.leadingWords(text) + "*"
		default:
			parts[i] = "*"
		}
	}
	keyPattern := stars.ReplaceAllString(strings.Join(parts, ""), "*")
	if keyPattern == "" {
		keyPattern = "*"
	}
	if k.db != 0 {
		keyPattern += "@" + strconv.Itoa(k.db)
	}
	return keyPattern
}

// leadingWords returns the fixed words at the start of text, with the "-" or "_" that follows each
// word, such as "order_lock_" for "order_lock_17". It is used only for the first part of a key,
// because a random token in a later part may happen to begin like a word.
func (n *naming) leadingWords(text string) (words string) {
	for {
		end := strings.IndexAny(text, "-_")
		if end < 0 || !n.isWord(text[:end]) {
			return words
		}
		words += text[:end+1]
		text = text[end+1:]
	}
}

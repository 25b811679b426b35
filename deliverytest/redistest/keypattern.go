package redistest

import (
	"regexp"
	"strconv"
	"strings"
)

// A key is a name in one of the numbered databases.
type key struct {
	db   int
	name string
}

// A naming gives keys the names that they have in each run.
type naming struct{ isWord func(string) bool }

var (
	// part matches a part of a key, or what divides two.
	part = regexp.MustCompile(`[^` + dividers + `]+|.`)
	// stars matches parts in a row that are no words. Their number may vary, since an ID may hold a divider.
	stars = regexp.MustCompile(`\*(?:[` + dividers + `]+\*)+`)
)

const dividers = `:/|.{}#=@`

// keyPattern returns the name of k, with a star for each part that is no word.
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

// leadingWords returns "order_lock_" for "order_lock_17". It suits only the start of a key, since a random token may begin like a word.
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

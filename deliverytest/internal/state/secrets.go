package state

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file finds what may be a secret.

// Hidden stands for a secret.
const Hidden = "xxxxx"

// ShortestSecret is the length from which a secret is replaced within other texts. A shorter one occurs in too many.
const ShortestSecret = 6

var (
	// SecretName matches the names of headers and fields that may hold a secret.
	SecretName = words.Secret
	// settingPattern matches a name with its value, in JSON, XML, a URL or a log.
	settingPattern = regexp.MustCompile(`([A-Za-z][\w-]*)(?:\\?["']? ?[:=] ?\[?\\?["']?|>)((?:(?i:bearer|basic) )?[^\s"'\\&<>,;\]}?]+)`)
	// secretInURL matches a password, or a long part of a path that has a digit.
	secretInURL = regexp.MustCompile(`://[^\s/:@]*:([^\s/@]+)@|https?://[^\s"?]*?/([^\s"/?]*\d[^\s"/?]{19,})`)
)

// EachSetting calls f for each name in text that has a value.
func EachSetting(text string, f func(name, value string)) {
	for _, m := range settingPattern.FindAllStringSubmatch(text, -1) {
		f(m[1], m[2])
	}
}

// SecretsIn returns the parts of a line of output that look like secrets.
func SecretsIn(text string) (secrets []string) {
	EachSetting(text, func(name, value string) {
		if SecretName.MatchString(name) && strings.ContainsFunc(value, unicode.IsDigit) { // a word is mostly the next part of an error
			secrets = append(secrets, value[strings.LastIndex(value, " ")+1:])
		}
	})
	for _, m := range secretInURL.FindAllStringSubmatch(text, -1) {
		secrets = append(secrets, m[1]+m[2])
	}
	return secrets
}

// IsKnown reports whether text is a word in one of the messages, or a whole value in a table.
// Its shape does not tell a secret from an ID, but such an origin does.
func IsKnown(text string, messages []string, tables map[string][]string) bool {
	literal := Quote(text)
	for _, rows := range tables {
		if slices.ContainsFunc(rows, func(row string) bool { return strings.Contains(row, literal) }) {
			return true
		}
	}
	return slices.ContainsFunc(messages, func(m string) bool {
		parts := strings.Split(m, text)
		for i := 1; i < len(parts); i++ {
			before, _ := utf8.DecodeLastRuneInString(parts[i-1])
			after, _ := utf8.DecodeRuneInString(parts[i])
			if !unicode.In(before, unicode.L, unicode.N) && !unicode.In(after, unicode.L, unicode.N) {
				return true
			}
		}
		return false
	})
}

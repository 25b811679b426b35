package state

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file finds texts that may be secrets, so that reports and golden files can hide them.

// Hidden is the text that replaces a secret in reports and in golden files.
const Hidden = "xxxxx"

// ShortestSecret is the minimum length of a secret that is also hidden where it occurs inside a
// longer text. A shorter string occurs in too many texts by chance.
const ShortestSecret = 6

var (
	// SecretName matches the name of a header or field that may hold a secret, such as "api_key".
	SecretName = words.Secret
	// settingPattern matches a name and its value in JSON, XML, a URL or a log line, such as
	// `token=abc`. Its two groups are the name and the value.
	settingPattern = regexp.MustCompile(`([A-Za-z][\w-]*)(?:\\?["']? ?[:=] ?\[?\\?["']?|>)((?:(?i:bearer|basic) )?[^\s"'\\&<>,;\]}?]+)`)
	// secretInURL matches a possible secret in a URL. Its first group is a password, and its second
	// group is a long path segment that contains a digit.
	secretInURL = regexp.MustCompile(`://[^\s/:@]*:([^\s/@]+)@|https?://[^\s"?]*?/([^\s"/?]*\d[^\s"/?]{19,})`)
)

// EachSetting calls f for each pair of a name and a value in text, such as `token=abc` or `"token":
// "abc"`. The text may be JSON, XML, a URL or a log line.
func EachSetting(text string, f func(name, value string)) {
	for _, m := range settingPattern.FindAllStringSubmatch(text, -1) {
		f(m[1], m[2])
	}
}

// SecretsIn returns the parts of a line of output that look like secrets: values with names such as
// "token", passwords in URLs, and long URL path segments that contain a digit.
func SecretsIn(text string) (secrets []string) {
	EachSetting(text, func(name, value string) {
		if SecretName.MatchString(name) && strings.ContainsFunc(value, unicode.IsDigit) {
			// Only a value with a digit counts as a secret. Any other value is usually just the
			// next word of an error message, as in "getting a token: connection refused".
			secrets = append(secrets, value[strings.LastIndex(value, " ")+1:])
		}
	})
	for _, m := range secretInURL.FindAllStringSubmatch(text, -1) {
		secrets = append(secrets, m[1]+m[2])
	}
	return secrets
}

// IsKnown reports whether text is a whole word in one of the test's messages, or a whole string
// value in a row of the tables. Such a text is treated as ordinary data: a secret and an ID look
// alike, but an ID comes from a message or a table.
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

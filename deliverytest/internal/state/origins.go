package state

import (
	"encoding/base64"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file finds secrets: by their origin in settings, arguments, headers and addresses, and by
// their looks in what the code under test prints.

var (
	// settingPattern matches a name and its value in JSON, XML, a URL or a log line, such as
	// `token=abc`. Its two groups are the name and the value.
	settingPattern = regexp.MustCompile(`([A-Za-z][\w-]*)(?:\\?["']? ?[:=] ?\[?\\?["']?|>)((?:(?i:bearer|basic) )?[^\s"'\\&<>,;\]}?]+)`)
	// secretInPath matches a URL with a long path segment that contains a digit. Its group is that
	// segment.
	secretInPath = regexp.MustCompile(`https?://[^\s"?]*?/([^\s"/?]*\d[^\s"/?]{19,})`)
	// addressPassword matches the start of a URL or of a MySQL DSN that has a password. Its first
	// group is the password of a URL, and its second group that of a DSN.
	addressPassword = regexp.MustCompile(`://[^\s/:@"]*:([^\s/"]+)@|[\w.-]+:([^\s":]+)@(?:tcp[46]?|unix)\(`)
	// wholeDSN matches a setting that consists of a MySQL DSN, whose password may have any
	// characters. Its group is the password.
	wholeDSN = regexp.MustCompile(`^(?:mysql://)?[\w.-]*:(.+)@(?:\w+\(.*\))?/[\w-]*(?:\?.*)?$`)
	// keywordPassword matches the password in a connection string of PostgreSQL, such as "host=db
	// password='a b'". Its groups are the password in quotes and without quotes.
	keywordPassword = regexp.MustCompile(`(?:^|\s)(?:ssl)?password\s*=\s*(?:'((?:\\.|[^'\\])*)'|(\S+))`)
	// loneUser matches the start of a URL that has a user but no password. Its groups are the
	// scheme and the user.
	loneUser = regexp.MustCompile(`(\w*)://([^\s/:@"]+)@`)
	// withScheme matches the value of a header such as Authorization. Its groups are the scheme and
	// the credentials.
	withScheme = regexp.MustCompile(`^((?i:bearer|basic|token|bot|o?auth|(?:api-?)?key)) +(\S+)$`)
	// headerField matches the name of a message's field that holds a header. Its group is the
	// header's name.
	headerField = regexp.MustCompile(`(?i)(?:^|\.)(?:\(header\)|headers?|metadata)\.(.+?)(?:\.\d+)?$`)
	// envLine matches a setting in a .env file. Its first group is the name. The others are the
	// value in double quotes, in single quotes, and without quotes.
	envLine = regexp.MustCompile(`(?m)^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*[=:][ \t]*(?:"((?:\\.|[^"\\])*)"|'([^']*)'|(.*))`)
)

// AddSetting adds the secrets of an environment variable, a flag or a header: its value, if the name
// says that it is a secret, and each password or named secret inside the value, as in an address.
func (s *Secrets) AddSetting(name, value string) {
	value = strings.TrimSpace(value)
	s.addNamed(name, value)
	EachSetting(value, func(name, inner string) {
		s.addNamed(name, inner)
		if unescaped, err := url.QueryUnescape(inner); err == nil {
			s.addNamed(name, unescaped)
		}
	})
	s.addPasswords(value)
	for _, m := range keywordPassword.FindAllStringSubmatch(value, -1) {
		s.Add(m[1] + m[2])
		s.Add(strings.NewReplacer(`\'`, `'`, `\\`, `\`).Replace(m[1] + m[2]))
	}
	// NATS always takes a user without a password for a token. So does Sentry, whose token looks random.
	for _, m := range loneUser.FindAllStringSubmatch(value, -1) {
		if m[1] == "nats" || words.RandomValue.MatchString(m[2]) {
			s.Add(m[2])
		}
	}
}

// addPasswords adds the password of each address in text.
func (s *Secrets) addPasswords(text string) {
	if m := wholeDSN.FindStringSubmatch(text); m != nil && !strings.HasPrefix(m[1], "//") {
		s.Add(m[1])
	}
	for _, at := range passwordsIn(text) {
		unescaped, _ := url.PathUnescape(text[at[0]:at[1]])
		s.Add(text[at[0]:at[1]])
		s.Add(unescaped)
	}
}

// isSecretName reports whether a setting or header with the given name may hold a secret.
func isSecretName(name string) bool {
	return (words.Secret.MatchString(name) || words.Credential.MatchString(name)) && !words.PublicKey.MatchString(name)
}

// addNamed adds value if it is a secret, going by its name. If the name only mentions a secret, as
// TOKEN_URL and STRIPE_KEY do, the value must also look random.
func (s *Secrets) addNamed(name, value string) {
	isPath := strings.HasPrefix(value, "/") || strings.HasPrefix(value, ".") || strings.Contains(value, `:\`)
	isCredential := words.Credential.MatchString(name)
	switch {
	case !isSecretName(name):
		return
	case !isCredential && (isPath || !words.RandomValue.MatchString(value)):
		return
	}
	if m := withScheme.FindStringSubmatch(value); m != nil {
		value = m[2]
		if login, err := base64.StdEncoding.DecodeString(value); err == nil && strings.EqualFold(m[1], "basic") {
			user, password, _ := strings.Cut(string(login), ":")
			if password == "" { // some APIs take their key as the name of the user
				password = user
			}
			s.Add(password)
		}
	}
	s.Add(value)
	// The items of a list, the lines of a private key and the values of cookies also occur one by one.
	for _, item := range piecesOf(value, ",;") {
		if isCredential {
			s.Add(strings.TrimSpace(item))
			s.Add(strings.Trim(item, "\r\n\t \"'[]")) // The list may be in JSON.
		}
		for _, piece := range piecesOf(item, "\r\n =") {
			if words.RandomValue.MatchString(piece) {
				s.Add(piece)
			}
		}
	}
}

// piecesOf returns the pieces of text between any of the characters in separators. None is empty.
func piecesOf(text, separators string) []string {
	return strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(separators, c) })
}

// AddEnv adds the secrets of environment variables, which have the form NAME=VALUE.
func (s *Secrets) AddEnv(variables []string) {
	for _, v := range variables {
		name, value, _ := strings.Cut(v, "=")
		s.AddSetting(name, value)
	}
}

// AddEnvFile adds the secrets in the content of a .env file.
func (s *Secrets) AddEnvFile(content string) {
	unescape := strings.NewReplacer(`\n`, "\n", `\"`, `"`, `\\`, `\`, `\$`, `$`).Replace
	for _, m := range envLine.FindAllStringSubmatch(strings.TrimPrefix(content, "\ufeff"), -1) {
		bare, _, _ := strings.Cut(m[4], " #")
		s.AddSetting(m[1], unescape(m[2])+m[3]+bare)
	}
}

// AddArgs adds the secrets of command-line arguments, such as "-token=abc", or "--token" and "abc".
func (s *Secrets) AddArgs(args []string) {
	for i, arg := range args {
		if name, value, ok := strings.Cut(arg, "="); ok {
			s.AddSetting(name, value)
		}
		name := ""
		if i > 0 && strings.HasPrefix(args[i-1], "-") && !strings.Contains(args[i-1], "=") && !strings.HasPrefix(arg, "-") {
			name = args[i-1]
		}
		s.AddSetting(name, arg)
	}
}

// AddMessage adds the secrets of a message or request: those in its headers and in the query of its
// path, and the password of each address in it.
func (s *Secrets) AddMessage(message Row) {
	for field, literal := range message {
		value := unquote(literal)
		m := headerField.FindStringSubmatch(field)
		switch {
		case m == nil && field == "Path":
			s.AddSetting("", value)
		case m == nil:
			s.addPasswords(value)
		case unicode.IsDigit(rune(m[1][0])): // the headers are a list of names and values
			for _, names := range [][2]string{{"Key", "Value"}, {"key", "value"}, {"Name", "Value"}, {"name", "value"}} {
				if header, ok := strings.CutSuffix(field, names[1]); ok {
					s.AddSetting(unquote(message[header+names[0]]), value)
					if raw, err := base64.StdEncoding.DecodeString(value); err == nil && utf8.Valid(raw) {
						s.AddSetting(unquote(message[header+names[0]]), string(raw))
					}
				}
			}
		default:
			s.AddSetting(m[1], value)
		}
	}
}

// passwordsIn returns the start and the end of the password of each URL and MySQL DSN in text. It
// looks only at the words with an @, since text may be large.
func passwordsIn(text string) (places [][2]int) {
	const reach, separators = 500, " \t\n\""
	for from := 0; ; {
		at := strings.IndexByte(text[from:], '@')
		if at < 0 {
			return places
		}
		at += from
		start := max(from, at-reach)
		start += strings.LastIndexAny(text[start:at], separators) + 1
		from = min(len(text), at+reach)
		if n := strings.IndexAny(text[at:from], separators); n >= 0 {
			from = at + n
		}
		if !strings.Contains(text[start:from], ":") {
			continue
		}
		for _, m := range addressPassword.FindAllStringSubmatchIndex(text[start:from], -1) {
			places = append(places, [2]int{start + max(m[2], m[4]), start + max(m[3], m[5])})
		}
	}
}

// EachSetting calls f for each pair of a name and a value in text, such as `token=abc` or `"token":
// "abc"`. The text may be JSON, XML, a URL or a log line. To save time, only the first and the last
// 8 kB of a longer text are searched.
func EachSetting(text string, f func(name, value string)) {
	const searched = 8 << 10
	if len(text) > 2*searched {
		text = text[:searched] + "\n" + text[len(text)-searched:]
	}
	if !strings.ContainsAny(text, ":=>") {
		return
	}
	for _, m := range settingPattern.FindAllStringSubmatch(text, -1) {
		f(m[1], m[2])
	}
}

// SecretsIn returns the parts of a line of output that look like secrets: values with names such as
// "token", passwords in addresses, and long URL path segments that contain a digit.
func SecretsIn(text string) (secrets []string) {
	EachSetting(text, func(name, value string) {
		if words.Secret.MatchString(name) && strings.ContainsFunc(value, unicode.IsDigit) {
			// Only a value with a digit counts as a secret. Any other value is usually just the
			// next word of an error message, as in "getting a token: connection refused".
			secrets = append(secrets, value[strings.LastIndex(value, " ")+1:])
		}
	})
	for _, at := range passwordsIn(text) {
		secrets = append(secrets, text[at[0]:at[1]])
	}
	for _, m := range secretInPath.FindAllStringSubmatch(text, -1) {
		secrets = append(secrets, m[1])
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

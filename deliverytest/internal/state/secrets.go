package state

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"html"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file holds the secrets of a test, and replaces them in a text. origins.go finds them.

// Hidden is the text that replaces a secret in reports and in golden files.
const Hidden = "xxxxx"

// ShortestSecret is the minimum length of a secret that is also hidden where it occurs inside a
// longer text. A shorter string occurs in too many texts by chance.
const ShortestSecret = 6

// Secrets is the set of texts that a test must neither print nor record. The zero Secrets is empty
// and ready to use. It is safe for concurrent use.
type Secrets struct {
	// mu guards the fields below.
	mu sync.RWMutex
	// given has a key for each secret that is known by its origin, such as a setting of the program.
	given map[string]bool
	// guessed has a key for each text that only looks like a secret, and may also be an ID.
	guessed map[string]bool
	// forms holds each spelling of each secret that is hidden wherever it occurs. The spellings are
	// in lower case, and are listed under their first [ShortestSecret] bytes.
	forms map[string][]string
	// ordinary has a key for each spelling of each secret that is too ordinary to be hidden
	// everywhere, such as "postgres".
	ordinary map[string]bool
}

// Add adds a secret that is known by its origin. An ordinary value, such as "postgres" or "1234", is
// hidden only where it stands as a password: before the @ of an address, or after a secret's name.
// Any other value is hidden wherever it occurs.
func (s *Secrets) Add(secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if secret == "" || s.given[secret] {
		return
	}
	s.given = with(s.given, secret)
	s.index(secret)
}

// Guess adds a text that looks like a secret, but may also be an ID, such as a part of a URL. It is
// hidden as any other secret is, but [Secrets.WithoutGuesses] leaves it out.
func (s *Secrets) Guess(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if text != "" && !s.given[text] && !s.guessed[text] {
		s.guessed = with(s.guessed, text)
		s.index(text)
	}
}

// WithoutGuesses returns a new set with those secrets of s that are known by their origin.
func (s *Secrets) WithoutGuesses() *Secrets {
	s.mu.RLock()
	defer s.mu.RUnlock()
	certain := new(Secrets)
	for secret := range s.given {
		certain.Add(secret)
	}
	return certain
}

// plus returns a new set with the secrets of s, and with text as a further guess.
func (s *Secrets) plus(text string) *Secrets {
	more := s.WithoutGuesses()
	s.mu.RLock()
	defer s.mu.RUnlock()
	for guess := range s.guessed {
		more.Guess(guess)
	}
	more.Guess(text)
	return more
}

// with adds text to a set, which may be nil, and returns the set.
func with(set map[string]bool, text string) map[string]bool {
	if set == nil {
		set = map[string]bool{}
	}
	set[text] = true
	return set
}

// index adds each spelling of secret to s.forms or to s.ordinary. The caller holds s.mu.
func (s *Secrets) index(secret string) {
	if len(secret) < ShortestSecret || words.OrdinaryValue.MatchString(secret) {
		for _, form := range escapedForms(secret) {
			s.ordinary = with(s.ordinary, form)
		}
		return
	}
	if s.forms == nil {
		s.forms = map[string][]string{}
	}
	for _, form := range append(escapedForms(secret), encodedForms(secret)...) {
		if len(form) < ShortestSecret {
			continue
		}
		form = lowerASCII(form)
		if start := form[:ShortestSecret]; !slices.Contains(s.forms[start], form) {
			s.forms[start] = append(s.forms[start], form)
		}
	}
}

// escapedForms returns secret as it is, and as it is escaped in a URL, in HTML, in SQL, and once or
// twice in JSON or in Go.
func escapedForms(secret string) []string {
	inner := func(quoted string) string { return quoted[1 : len(quoted)-1] }
	marshaled, _ := json.Marshal(secret)
	forms := []string{
		secret,
		url.UserPassword("", secret).String()[1:],
		url.QueryEscape(secret),
		url.PathEscape(secret),
		html.EscapeString(secret),
		strings.ReplaceAll(secret, "'", "''"),
	}
	if fields := strings.Fields(secret); len(fields) > 1 { // a report may join the lines of a text
		forms = append(forms, strings.Join(fields, " "))
	}
	for _, quoted := range []string{string(marshaled), Quote(secret), strconv.Quote(secret)} {
		forms = append(forms, inner(quoted), inner(Quote(inner(quoted))))
	}
	return forms
}

// encodedForms returns secret in hexadecimal and in base64. Inside a longer text, its base64 depends
// on its position, and the first and last characters also depend on its neighbors. So there is a
// form for each of the three positions, without those characters.
func encodedForms(secret string) []string {
	forms := []string{hex.EncodeToString([]byte(secret))}
	for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
		forms = append(forms, encoding.EncodeToString([]byte(secret)))
		for before := range 3 {
			encoded := encoding.EncodeToString(append(make([]byte, before), secret...))
			forms = append(forms, encoded[(before*8+5)/6:(before+len(secret))*8/6])
		}
	}
	return forms
}

// lowerASCII returns text with its ASCII letters in lower case. Each byte keeps its position.
func lowerASCII(text string) string {
	lower := []byte(text)
	for i, c := range lower {
		if 'A' <= c && c <= 'Z' {
			lower[i] += 'a' - 'A'
		}
	}
	return string(lower)
}

// Hide returns text with [Hidden] in place of each secret, in any of its spellings, and of the
// password of each address. It also replaces the beginning of a secret that "..." has cut short.
func (s *Secrets) Hide(text string) string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	text = s.hideForms(text)
	for form := range s.ordinary {
		text = strings.ReplaceAll(text, ":"+form+"@", ":"+Hidden+"@")
		if strings.Contains(text, form) {
			text = hideAfterName(text, form)
		}
	}
	var b strings.Builder
	end := 0
	for _, at := range passwordsIn(text) {
		b.WriteString(text[end:at[0]] + Hidden)
		end = at[1]
	}
	return b.String() + text[end:]
}

// hideForms replaces each stretch of text that one or more of s.forms cover. The caller holds s.mu.
func (s *Secrets) hideForms(text string) string {
	if len(s.forms) == 0 {
		return text
	}
	var b strings.Builder
	lower := lowerASCII(text)
	end := 0 // the text before end has been copied or replaced
	for i := 0; i+ShortestSecret <= len(text); i++ {
		for _, form := range s.forms[lower[i:i+ShortestSecret]] {
			n := ShortestSecret
			for n < len(form) && i+n < len(lower) && lower[i+n] == form[n] {
				n++
			}
			if n < len(form) {
				// The match may have run into the dots, if the secret goes on with a dot.
				n = len(strings.TrimRight(form[:n], "."))
				if !strings.HasPrefix(text[i+n:], "...") || n < ShortestSecret {
					continue
				}
			}
			if i >= end {
				b.WriteString(text[end:i] + Hidden)
			}
			end = max(end, i+n)
		}
	}
	return b.String() + text[end:]
}

// nameBeforeValue matches the end of a text that goes on with the value of a setting, such as
// `password=` or `"token": "`. Its group is the name.
var nameBeforeValue = regexp.MustCompile(`([\w-]+)\\?["']? ?[:=] ?\[?\\?["']?(?i:bearer )?$`)

// hideAfterName replaces value in text wherever it is the whole value of a setting with the name of
// a secret, as in "password=postgres".
func hideAfterName(text, value string) string {
	const longestName = 60
	isInWord := func(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) }
	var b strings.Builder
	for {
		before, after, isFound := strings.Cut(text, value)
		b.WriteString(before)
		if !isFound {
			return b.String()
		}
		m := nameBeforeValue.FindStringSubmatch(before[max(0, len(before)-longestName):])
		if m != nil && words.Credential.MatchString(m[1]) && strings.IndexFunc(after[:min(1, len(after))], isInWord) < 0 {
			b.WriteString(Hidden)
		} else {
			b.WriteString(value)
		}
		text = after
	}
}

// hideField is [Secrets.Hide] for the JSON literal of the field with the given name. It also hides
// an ordinary secret if the field has the name of a secret.
func (s *Secrets) hideField(name, literal string) string {
	text := unquote(literal)
	s.mu.RLock()
	isOrdinary := s.ordinary[text]
	s.mu.RUnlock()
	if isOrdinary && words.Credential.MatchString(name) {
		return Quote(Hidden)
	}
	if hidden := s.Hide(text); hidden != text {
		return Quote(hidden)
	}
	return literal
}

// Matches reports whether text is equal to stored, a name or value that the library has printed or
// recorded. Each [Hidden] in stored stands for any text that is not empty. A longer row of x is
// data, such as a masked card number, so stored must then be equal to text.
func Matches(stored, text string) bool {
	if strings.Contains(stored, Hidden+"x") {
		return stored == text
	}
	pieces := strings.Split(stored, Hidden)
	text, ok := strings.CutPrefix(text, pieces[0])
	if !ok || len(pieces) == 1 {
		return ok && text == ""
	}
	text, ok = strings.CutSuffix(text, pieces[len(pieces)-1])
	for _, piece := range pieces[1 : len(pieces)-1] {
		if ok && text != "" {
			_, text, ok = strings.Cut(text[1:], piece)
		}
	}
	return ok && text != ""
}

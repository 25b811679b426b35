package state

import (
	"hash/maphash"
	"maps"
	"slices"
	"strings"
)

// This file turns the service's HTTP requests into entries of the final state.
//
// Correct code may renew a token or a signature at any time, and a golden file must hold none. So
// such a value is replaced by [Hidden], and a further field gets its checksum. That field is
// compared as a header is: only if all fault-free runs agree on it.

// secretField ends the name of a field that holds a checksum of the secret in another field, as in
// "(query).token.(secret)". A golden file has no such fields.
const secretField = ".(secret)"

// isSecretField is a [Filter] for the fields that hold the checksum of a secret.
func isSecretField(_, name string) bool { return strings.HasSuffix(name, secretField) }

// isOptional reports whether the field with the given name is compared only if all fault-free runs
// agree on it. That goes for headers and for the checksums of secrets.
func isOptional(name string) bool {
	return strings.HasPrefix(name, headerPrefix) || strings.HasSuffix(name, secretField)
}

// A Request is an HTTP request of the service that has taken effect at a stubbed API.
type Request struct {
	// Name is the request's method, host and path, such as "POST mail.test/send".
	Name string
	// Resource is the URL of an idempotent request, such as a PUT, and is empty for others; see
	// [Entry.Resource].
	Resource string
	// Row holds the fields of the request's body, the parameters of its URL and its headers.
	Row Row
	// Volatile holds the tokens and signatures in the request, which correct code may renew at any
	// time.
	Volatile []string
	// Issued holds the tokens that a stubbed API has given to the service before the request. Any
	// of them is as good as another.
	Issued []string
}

// bodies remembers the fields of large request bodies.
var bodies Memo[Row]

// RequestRow returns the fields of an HTTP request: the fields of its body, its headers, and one
// field for each element of url, which maps the name of a path segment or query parameter to its
// value.
func RequestRow(url, headers map[string]string, body []byte) Row {
	row := Row{}
	if len(body) > 0 {
		row = maps.Clone(bodies.Of("", string(body), func() Row { return Envelope("", "", nil, body) }))
	}
	for name, value := range url {
		row[name] = Quote(TextOf([]byte(value)))
	}
	for name, value := range headers {
		row[headerPrefix+name] = Quote(TextOf([]byte(value)))
	}
	return row
}

// Calls converts the service's HTTP requests to entries of the run's final state, one for each
// request that no later request has replaced; see also [Snapshot.keepReplaced]. A volatile value
// that also occurs in the test's messages or in the tables is ordinary data, and is kept in a body
// or URL.
func Calls(requests []Request, messages []string, tables map[string][]string) (entries Snapshot) {
	for _, q := range requests {
		entries = append(entries, q.entry(func(text string) bool { return IsKnown(text, messages, tables) }))
	}
	entries.keepReplaced()
	return entries.withoutReplaced()
}

// entry returns the entry of the final state for q. isData reports whether a volatile value is
// ordinary data.
func (q Request) entry(isData func(string) bool) Entry {
	// The longest values come first, since one may contain another.
	volatile := slices.Clone(q.Volatile)
	slices.Sort(volatile)
	slices.SortStableFunc(volatile, func(a, b string) int { return len(b) - len(a) })
	volatile = slices.Compact(volatile)
	row := q.Row.unfoldedIf(func(name string) bool {
		return slices.ContainsFunc(volatile, func(text string) bool { return strings.Contains(q.Row[name], text) })
	})
	secrets := Row{}
	for name, literal := range row {
		isHeader := strings.HasPrefix(name, headerPrefix)
		if isHeader && isSecretName(strings.TrimPrefix(name, headerPrefix)) {
			secrets[name+secretField] = q.checksum([]string{unquote(literal)})
			row[name] = Quote(Hidden)
			continue
		}
		if len(volatile) == 0 || isFolded(literal) {
			continue
		}
		value := unquote(literal)
		var found []string
		for _, text := range volatile {
			switch {
			case value != text && (len(text) < ShortestSecret || !strings.Contains(value, text)):
			case !isData(text):
				found = append(found, text)
				value = strings.ReplaceAll(value, text, Hidden)
				row[name] = Quote(value)
			case q.Resource != "" && isQueryField(name):
				found = append(found, text)
			}
		}
		if found != nil {
			secrets[name+secretField] = q.checksum(found)
		}
	}
	maps.Copy(row, secrets)
	return Entry{Source: CallPrefix + q.Name, Row: row, Resource: q.Resource}
}

// checksumSeed makes the checksums of secrets differ in each execution of the test binary, so that a
// printed checksum does not help to guess its secret.
var checksumSeed = maphash.MakeSeed()

// checksum returns a JSON literal that is equal for equal secrets of a request, and for any two
// tokens that a stubbed API has issued. It has no digits, which could be taken for a time.
func (q Request) checksum(secrets []string) string {
	var h maphash.Hash
	h.SetSeed(checksumSeed)
	for _, text := range secrets {
		pieces := strings.FieldsFunc(text, func(c rune) bool { return strings.ContainsRune(" ;,=", c) })
		if !slices.ContainsFunc(q.Issued, func(token string) bool {
			return slices.Contains(pieces, token) || len(token) >= ShortestSecret && strings.Contains(text, token)
		}) {
			h.WriteString(text)
		}
		h.WriteByte(0)
	}
	letters := make([]byte, 8)
	for i, sum := 0, h.Sum64(); i < len(letters); i, sum = i+1, sum/26 {
		letters[i] = 'a' + byte(sum%26)
	}
	return Quote(Hidden + " (checksum " + string(letters) + ")")
}

// isQueryField reports whether a field of an HTTP call holds a parameter of the URL's query.
func isQueryField(name string) bool { return strings.HasPrefix(name, "(query).") }

// resource returns a text that is equal for two HTTP calls if the later one replaces the earlier one.
// The two have the same [Entry.Resource], and the same checksums of the tokens in their queries, if
// they have any. The result is "" for an entry that nothing replaces.
func (e Entry) resource() string {
	if e.Resource == "" {
		return ""
	}
	tokens := Row{}
	for name, literal := range e.Row {
		if isQueryField(name) && isSecretField(e.Source, name) {
			tokens[name] = literal
		}
	}
	return e.Resource + tokens.String()
}

// withoutReplaced returns snap without each HTTP call that a later call replaces.
func (snap Snapshot) withoutReplaced() (rest Snapshot) {
	resources := make([]string, len(snap))
	last := map[string]int{}
	for i, e := range snap {
		resources[i] = e.resource()
		last[resources[i]] = i
	}
	for i, e := range snap {
		if e.Resource == "" || last[resources[i]] == i {
			rest = append(rest, e)
		}
	}
	return rest
}

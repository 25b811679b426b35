package web

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file describes an HTTP request as an [op.Operation], the form in which the test engine
// records requests and picks them for faults. It also finds the secrets and the idempotency key in
// the request.

var (
	// number matches a short decimal number, such as an amount or a page number.
	number = regexp.MustCompile(`^-?\d{1,10}(?:\.\d+)?$`)

	// longPiece matches six or more letters and digits in a row.
	longPiece = regexp.MustCompile(`[A-Za-z0-9]{6,}`)

	// oauthGrant matches the values of the parameter grant_type in an OAuth request for an access
	// token.
	oauthGrant = regexp.MustCompile(`^(?:client_credentials|password|refresh_token|authorization_code|urn:.*)$`)
)

// A host is one stubbed HTTP API, such as pay.example, in the role of an [op.Server]. It describes
// the requests to the API for the test engine.
type host struct {
	// name is the API's address, in the form HOST or HOST:PORT.
	name string

	// isWord reports whether a segment of a path is a fixed word such as "orders" rather than an
	// ID, as [op.Host.IsWord] does.
	isWord func(string) bool
}

// describe returns the test engine's description of the request r with the given body, and the
// request's idempotency key, or "" if the request has none.
//
// In the operation's name, "ID" replaces each segment of the path that is not a fixed word such as
// "charges", as in "GET pay.example/charges/ID". The replaced segments, the query and the body go
// into the operation's HTTP field.
func (h host) describe(r *http.Request, body []byte) (o op.Operation, key string) {
	d := description{host: h, fields: map[string]string{}, isSecretName: map[string]bool{}}
	headers := map[string]string{}
	for name, values := range r.Header {
		d.inspectOuter(name, values[0])
		value := strings.Join(values, ", ")
		if value != "" && !words.TransportHeader.MatchString(name) && !words.IdempotencyKey.MatchString(name) {
			headers[name] = value
			d.inspectHeader(value)
		}
	}
	if user, password, ok := r.BasicAuth(); ok {
		d.inspect("password", cmp.Or(password, user))
	}
	parts := strings.Split(r.URL.EscapedPath(), "/")
	query := r.URL.Query()
	for i, part := range parts {
		if value, _ := url.PathUnescape(part); part != "" && !h.isWord(part) {
			d.addField(fmt.Sprint("(path).", i), value)
			parts[i] = "ID"
		}
	}
	for name, values := range query {
		d.inspectOuter(name, values[0])
		if words.PresignParam.MatchString(name) || words.VolatileSecret.MatchString(name) {
			// Leave a signature or a token out of the URL that identifies the requested resource. It
			// still tells two resources apart if the fault-free runs agree on it; see state.Calls.
			delete(query, name)
		}
		if !words.PresignParam.MatchString(name) {
			d.addField("(query)."+name, strings.Join(values, ","))
		}
	}
	body = decode(r.Header, body)
	inBody := bodies.Of("", string(body), func() description { return describeBody(body) })
	d.keys = append(d.keys, inBody.keys...)
	d.secrets = append(d.secrets, inBody.secrets...)
	d.volatile = append(d.volatile, inBody.volatile...)
	d.isForToken = d.isForToken || inBody.isForToken

	name := op.Name{Verb: r.Method, Target: h.name + strings.TrimSuffix(strings.Join(parts, "/"), "/")}
	o = op.Operation{Kind: op.HTTPWrite, Name: name, Text: name.String(), Shape: name.String()}
	o.HTTP = op.HTTPRequest{Params: d.fields, Headers: headers, Body: body, Secrets: d.secrets, Volatile: d.volatile}
	switch {
	case slices.Contains([]string{"GET", "HEAD", "OPTIONS", "QUERY"}, r.Method), d.isForToken:
		o.Kind = op.HTTPRead
	case r.Method == "PUT", r.Method == "DELETE":
		o.HTTP.Resource = h.name + r.URL.EscapedPath() + "?" + query.Encode()
	}
	slices.Sort(d.keys)
	return o, strings.Join(slices.Compact(d.keys), " ")
}

// bodies remembers the descriptions of large request bodies.
var bodies state.Memo[description]

// describeBody returns the idempotency keys and the secrets in the decoded body of a request.
func describeBody(body []byte) description {
	d := description{isSecretName: map[string]bool{}}
	var outer map[string]any
	json.Unmarshal(body, &outer) // Only a JSON object can hold an idempotency key.
	for name, value := range outer {
		if text, ok := value.(string); ok {
			d.inspectOuter(name, text)
		}
	}
	d.walk("", string(body))
	return d
}

// A description collects the parameters, idempotency keys and secrets that are found in one HTTP
// request.
type description struct {
	// host is the stubbed HTTP API to which the request goes.
	host

	// fields holds the variable parts of the URL, under keys such as "(path).2" and "(query).page".
	fields map[string]string

	// keys holds the request's idempotency keys.
	keys []string

	// secrets holds the values in the request that may be secret.
	secrets []string

	// volatile holds the secrets that may differ between two runs, such as access tokens.
	volatile []string

	// isSecretName caches for each name of a field whether it is typical of a secret, since a large
	// body repeats its names.
	isSecretName map[string]bool

	// isForToken is true for an OAuth request for an access token. Such a request counts as a read,
	// although its method is POST.
	isForToken bool
}

// inspectOuter checks whether a header, a query parameter or a top-level field of the body is an
// idempotency key, an OAuth grant type or a secret. Nested fields are not passed to inspectOuter,
// because a nested idempotency key identifies an object in the body, not the request.
func (d *description) inspectOuter(name, value string) {
	if words.IdempotencyKey.MatchString(name) && value != "" {
		d.keys = append(d.keys, value)
	}
	d.isForToken = d.isForToken || name == "grant_type" && oauthGrant.MatchString(value)
	d.inspect(name, value)
}

// inspect records value as a secret if name is typical of a secret, such as "password". A number
// under a name such as "token_amount" is a quantity, and is not recorded.
func (d *description) inspect(name, value string) {
	if !d.namesSecret(name) {
		return
	}
	isVolatile := words.VolatileSecret.MatchString(name)
	value = strings.TrimRight(value, " ")
	if value == "" || words.IdempotencyKey.MatchString(name) || isVolatile && number.MatchString(value) {
		return
	}
	value = value[strings.LastIndex(value, " ")+1:] // Drop a scheme such as "Bearer".
	d.secrets = append(d.secrets, value)
	if isVolatile || len(value) < state.ShortestSecret && !number.MatchString(value) {
		d.volatile = append(d.volatile, value)
	}
}

// inspectHeader records each word in the value of a compared header that has a random code in it,
// also without a name or punctuation around it, as in "id=CODE;". Like a part of the URL, such a word
// may be a secret whatever its name.
func (d *description) inspectHeader(value string) {
	isCode := func(piece string) bool {
		return words.RandomValue.MatchString(piece) && !words.PathWord.MatchString(piece)
	}
	bare := strings.FieldsFunc(value, func(c rune) bool { return strings.ContainsRune(` ;,="`, c) })
	for _, word := range append(strings.Fields(value), bare...) {
		if slices.ContainsFunc(longPiece.FindAllString(word, -1), isCode) {
			d.secrets = append(d.secrets, word)
		}
	}
}

// namesSecret reports whether name is typical of a secret, such as "password".
func (d *description) namesSecret(name string) bool {
	is, isCached := d.isSecretName[name]
	if !isCached {
		is = words.Secret.MatchString(name)
		d.isSecretName[name] = is
	}
	return is
}

// addField records a variable segment of the path, or a query parameter. Whatever its name, the
// value may also be a secret if it has no spaces, and has six or more letters and digits in a row
// that are neither a fixed word such as "orders" nor a number. So "e1.json" is no secret.
func (d *description) addField(name, value string) {
	d.fields[name] = value
	isCode := func(piece string) bool { return !d.isWord(piece) && !number.MatchString(piece) }
	if slices.ContainsFunc(longPiece.FindAllString(value, -1), isCode) && !strings.Contains(value, " ") {
		d.secrets = append(d.secrets, value)
	}
}

// walk looks for secrets in a decoded JSON value, which is the field with the given name. It also
// looks into strings that hold JSON documents or settings such as "password=x". Every string below
// a field with a name such as "credentials" counts as a secret.
func (d *description) walk(name string, value any) {
	switch value := value.(type) {
	case string:
		var document any
		if strings.ContainsAny(value, "{[") && json.Unmarshal([]byte(value), &document) == nil {
			d.walk(name, document)
		} else {
			d.inspect(name, value)
			state.EachSetting(value, d.inspect)
		}
	case []any:
		for _, element := range value {
			d.walk(name, element)
		}
	case map[string]any:
		for field, element := range value {
			if d.namesSecret(name) && !words.VolatileSecret.MatchString(name) {
				field = name
			}
			d.walk(field, element)
		}
	}
}

// decode returns the body of a request in a form that can be compared between runs. It decompresses
// a gzip body, and converts a URL-encoded or multipart form to a JSON object.
func decode(header http.Header, body []byte) []byte {
	if z, err := gzip.NewReader(bytes.NewReader(body)); err == nil && header.Get("Content-Encoding") == "gzip" {
		body, _ = io.ReadAll(z)
	}
	form := url.Values{}
	switch kind, parameters, _ := mime.ParseMediaType(header.Get("Content-Type")); {
	case kind == "application/json", json.Valid(body):
	case kind == "application/x-www-form-urlencoded":
		if parsed, err := url.ParseQuery(string(body)); err == nil {
			form = parsed
		}
	case strings.HasPrefix(kind, "multipart/"):
		// Split the body into its parts. The raw body cannot be compared between runs, because the
		// client separates the parts by a random boundary string.
		parts := multipart.NewReader(bytes.NewReader(body), parameters["boundary"])
		for part, err := parts.NextPart(); err == nil; part, err = parts.NextPart() {
			content, _ := io.ReadAll(part)
			if part.FileName() != "" {
				content = base64.StdEncoding.AppendEncode(nil, content)
			}
			form.Add(cmp.Or(part.FormName(), "part"), string(content))
		}
	}
	if len(form) == 0 {
		return body
	}
	fields := map[string]string{}
	for name, values := range form {
		fields[name] = strings.Join(values, ",")
	}
	body, _ = json.Marshal(fields)
	return body
}

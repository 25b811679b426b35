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

	"github.com/deliverylint/deliverylint/deliverytest/internal/step"
)

// This file describes a request as a step.

var (
	// word matches a part of a URL that is the same for each entity, and is no secret: users, payment_intents, sendMessage or v1.
	word    = regexp.MustCompile(`^(?:[-_.:$]?(?:[A-Z]?[a-z]{2,16}|[A-Z]{2,5}\b|v\d\d?(?:\.\d|(?:alpha|beta)\d?)?\b|oauth2))+$`)
	hexWord = regexp.MustCompile(`^[a-f]{6,}$`)
	number  = regexp.MustCompile(`^-?\d{1,10}(?:\.\d+)?$`)
	// keyName matches the headers and fields by which providers know a repeated request.
	keyName = regexp.MustCompile(`(?i)^(?:(?:x-|i-twilio-)?idempoten(?:cy|ce|t)[-_]?(?:key|token|id)|paypal-request-id|repeatability-request-id|(?:webhook|svix)-id)$`)
	// secretName matches the headers and fields that may hold a secret.
	secretName = regexp.MustCompile(`(?i)secret|passw|pwd|token|credential|assertion|signature|cookie|authorization|(?:^|[-_])(?:auth|pass|sig|key|appid)$|(?:api|access|private)key`)
)

func isWord(text string) bool { return word.MatchString(text) && !hexWord.MatchString(text) }

// describe returns the step for a request to host, and its idempotency key, if it has one.
//
// Its name has "ID" for each part of the path that is no word. Those parts, the query and the body are its message.
func describe(host string, r *http.Request, body []byte) (s step.Step, key string) {
	d := description{fields: map[string]string{}}
	for name, values := range r.Header {
		d.inspect(name, values[0])
	}
	if user, password, ok := r.BasicAuth(); ok {
		d.secrets = append(d.secrets, cmp.Or(password, user))
	}
	parts := strings.Split(r.URL.EscapedPath(), "/")
	for i, part := range parts {
		if part != "" && !isWord(part) {
			d.addField(fmt.Sprint("(path).", i), part, url.PathUnescape)
			parts[i] = "ID"
		}
	}
	for name, values := range r.URL.Query() {
		d.inspect(name, values[0])
		d.addField("(query)."+name, url.QueryEscape(strings.Join(values, ",")), url.QueryUnescape)
	}
	body = decode(r.Header, body)
	var document any
	json.Unmarshal(body, &document) // any other body has no names
	d.walk("", document)

	s = step.Step{Kind: step.Send, Name: r.Method + " " + host + strings.TrimSuffix(strings.Join(parts, "/"), "/"), Secrets: d.secrets}
	s.Text, s.Shape, s.Message = s.Name, s.Name, step.Message{Topic: s.Name, Headers: d.fields, Body: body}
	switch {
	case slices.Contains([]string{"GET", "HEAD", "OPTIONS", "QUERY"}, r.Method), d.isForToken:
		s.Kind = step.Fetch
	case r.Method == "PUT", r.Method == "DELETE":
		s.Message.Key = host + r.URL.RequestURI()
	}
	slices.Sort(d.keys)
	return s, strings.Join(slices.Compact(d.keys), " ")
}

// A description holds what has been found in a request.
type description struct {
	fields        map[string]string
	keys, secrets []string
	// isForToken is set for a request of OAuth for an access token.
	isForToken bool
}

// inspect looks at a header, or at a field of the query or the body.
func (d *description) inspect(name, value string) {
	switch {
	case value == "":
	case keyName.MatchString(name):
		d.keys = append(d.keys, value)
	case name == "grant_type":
		d.isForToken = true
	case secretName.MatchString(name):
		d.secrets = append(d.secrets, value, value[strings.LastIndexAny(value, " ")+1:]) // the second lacks a scheme such as Bearer
	}
}

// addField adds a part of the URL. Any that is no word and no number may be a secret, whatever its name.
func (d *description) addField(name, escaped string, unescape func(string) (string, error)) {
	value, _ := unescape(escaped)
	if d.fields[name] = value; value != "" && !isWord(value) && !number.MatchString(value) {
		d.secrets = append(d.secrets, value)
	}
}

func (d *description) walk(name string, value any) {
	switch value := value.(type) {
	case string:
		d.inspect(name, value)
	case []any:
		for _, element := range value {
			d.walk(name, element)
		}
	case map[string]any:
		for field, element := range value {
			if name == "" || !keyName.MatchString(field) { // a key further down is that of something else
				d.walk(field, element)
			}
		}
	}
}

// decode undoes the compression of a body, and returns a form as JSON.
func decode(header http.Header, body []byte) []byte {
	if z, err := gzip.NewReader(bytes.NewReader(body)); err == nil && header.Get("Content-Encoding") == "gzip" {
		body, _ = io.ReadAll(z)
	}
	form := url.Values{}
	switch kind, parameters, _ := mime.ParseMediaType(header.Get("Content-Type")); {
	case json.Valid(body):
	case kind == "application/x-www-form-urlencoded":
		if parsed, err := url.ParseQuery(string(body)); err == nil {
			form = parsed
		}
	case strings.HasPrefix(kind, "multipart/"): // its boundary is random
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

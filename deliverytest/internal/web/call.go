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

// This file describes a request as a step.

var (
	number = regexp.MustCompile(`^-?\d{1,10}(?:\.\d+)?$`)
	// oauthGrant matches the values of grant_type in a request for an access token.
	oauthGrant = regexp.MustCompile(`^(?:client_credentials|password|refresh_token|authorization_code|urn:.*)$`)
)

// A host describes the requests to one.
type host struct {
	name string
	// isWord is that of [op.Host].
	isWord func(string) bool
}

// describe returns the step for a request, and its idempotency key, if it has one.
//
// Its name has "ID" for each part of the path that is no word. Those parts, the query and the body are its message.
func (h host) describe(r *http.Request, body []byte) (o op.Operation, key string) {
	d := description{host: h, fields: map[string]string{}}
	for name, values := range r.Header {
		d.inspectOuter(name, values[0])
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
			delete(query, name) // it is no part of the resource
		}
		if !words.PresignParam.MatchString(name) {
			d.addField("(query)."+name, strings.Join(values, ","))
		}
	}
	body = decode(r.Header, body)
	var outer map[string]any
	json.Unmarshal(body, &outer) // any other body has no key
	for name, value := range outer {
		if text, ok := value.(string); ok {
			d.inspectOuter(name, text)
		}
	}
	d.walk("", string(body))

	name := op.Name{Verb: r.Method, Target: h.name + strings.TrimSuffix(strings.Join(parts, "/"), "/")}
	o = op.Operation{Kind: op.HTTPWrite, Name: name, Text: name.String(), Shape: name.String()}
	o.HTTP = op.HTTPRequest{Params: d.fields, Body: body, Secrets: d.secrets, Volatile: d.volatile}
	switch {
	case slices.Contains([]string{"GET", "HEAD", "OPTIONS", "QUERY"}, r.Method), d.isForToken:
		o.Kind = op.HTTPRead
	case r.Method == "PUT", r.Method == "DELETE":
		o.HTTP.Resource = h.name + r.URL.EscapedPath() + "?" + query.Encode()
	}
	slices.Sort(d.keys)
	return o, strings.Join(slices.Compact(d.keys), " ")
}

// A description holds what has been found in a request.
type description struct {
	host
	fields                  map[string]string
	keys, secrets, volatile []string
	// isForToken is set for a request of OAuth for an access token.
	isForToken bool
}

// inspectOuter looks at a header, a parameter, or an outer field of the body. A key further down is that of something else.
func (d *description) inspectOuter(name, value string) {
	if words.IdempotencyKey.MatchString(name) && value != "" {
		d.keys = append(d.keys, value)
	}
	d.isForToken = d.isForToken || name == "grant_type" && oauthGrant.MatchString(value)
	d.inspect(name, value)
}

// inspect notes a value that is named like a secret. An amount of tokens is none.
func (d *description) inspect(name, value string) {
	isVolatile := words.VolatileSecret.MatchString(name)
	value = strings.TrimRight(value, " ")
	if value == "" || words.IdempotencyKey.MatchString(name) ||
		!state.SecretName.MatchString(name) || isVolatile && number.MatchString(value) {
		return
	}
	value = value[strings.LastIndex(value, " ")+1:] // without a scheme such as Bearer
	d.secrets = append(d.secrets, value)
	if isVolatile || len(value) < state.ShortestSecret && !number.MatchString(value) {
		d.volatile = append(d.volatile, value)
	}
}

// addField adds a part of the URL. Any that is no word, number or sentence may be a secret, whatever its name.
func (d *description) addField(name, value string) {
	d.fields[name] = value
	if value != "" && !d.isWord(value) && !number.MatchString(value) && !strings.Contains(value, " ") {
		d.secrets = append(d.secrets, value)
	}
}

// walk inspects the strings in a value of JSON, and the documents and settings in those. All that is below credentials is one.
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
			if state.SecretName.MatchString(name) && !words.VolatileSecret.MatchString(name) {
				field = name
			}
			d.walk(field, element)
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

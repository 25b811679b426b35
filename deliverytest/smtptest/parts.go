package smtptest

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/emersion/go-message"
	"github.com/emersion/go-message/textproto"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file decodes the body of an email, and its MIME parts.

// An attachment is a part of an email other than its first text and its first HTML.
type attachment struct {
	// Name is the name of the file. It may be empty.
	Name string `json:"name,omitempty"`

	// Type is the media type of a part without a name, such as "text/calendar". Libraries look up the
	// type of a file in a table of the machine, so a golden file must not have that type.
	Type string `json:"type,omitempty"`

	// Content is the decoded content. Binary data is in hexadecimal.
	Content string `json:"content"`

	// id is the Content-ID by which the HTML refers to the part, or "".
	id string
}

// A part is a MIME part that has not been decoded.
type part struct {
	header message.Header
	body   []byte
}

// addParts adds a body with the given header to e. If the body has parts, it adds each of those.
func (e *email) addParts(header message.Header, body []byte) {
	mediaType, params, _ := header.ContentType() // An invalid type is returned as it is.
	if boundary := params["boundary"]; strings.HasPrefix(mediaType, "multipart/") && boundary != "" {
		parts, err := partsOf(body, boundary)
		if err == nil && len(parts) > 0 {
			for _, p := range parts {
				e.addParts(p.header, p.body)
			}
			return
		}
		body = bytes.ReplaceAll(body, []byte("--"+boundary), []byte("--BOUNDARY"))
	}

	content := decoded(header, body)
	disposition, dispositionParams, _ := header.ContentDisposition()
	name := cmp.Or(dispositionParams["filename"], params["name"])
	id := strings.Trim(header.Get("Content-Id"), "<>")
	switch isFile := name != "" || disposition == "attachment"; {
	case !isFile && mediaType == "text/plain" && e.Text == "":
		e.Text = tokenEscapes.Replace(textOf(content))
	case !isFile && mediaType == "text/html" && e.HTML == "":
		e.HTML = tokenEscapes.Replace(textOf(content))
	case name == "":
		e.Attachments = append(e.Attachments, attachment{Type: mediaType, Content: fileOf(header, content), id: id})
	default:
		e.Attachments = append(e.Attachments, attachment{Name: name, Content: fileOf(header, content), id: id})
	}
}

// tokenEscapes undoes the escapes that URLs and HTML need for the characters of base64. A random token
// in a link is then one word, like the same token in the database, wherever it has those characters.
var tokenEscapes = strings.NewReplacer("%2B", "+", "%2b", "+", "&#43;", "+", "%2F", "/", "%2f", "/", "%3D", "=", "%3d", "=")

// partsOf splits a multipart body.
func partsOf(body []byte, boundary string) (parts []part, err error) {
	reader := textproto.NewMultipartReader(bytes.NewReader(body), boundary)
	for {
		p, err := reader.NextPart()
		if err == io.EOF {
			return parts, nil
		}
		if err != nil {
			return nil, err
		}
		content, err := io.ReadAll(p)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part{message.Header{Header: p.Header}, content})
	}
}

// decoded undoes the transfer encoding of a body, and converts text to UTF-8. It skips an encoding or
// a character set that is unknown, and returns body itself if the encoding is invalid.
func decoded(header message.Header, body []byte) []byte {
	entity, _ := message.New(header, bytes.NewReader(body)) // The error only names what is unknown.
	content, err := io.ReadAll(entity.Body)
	if err != nil {
		return body
	}
	return content
}

// textOf returns text with the line ends of Unix, and without line ends at its end. SMTP changes line
// ends and adds a last one, unless a library uses base64.
func textOf(text []byte) string {
	return state.TextOf(bytes.TrimRight(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), "\n"))
}

// fileOf returns the decoded content of an attachment with the given header. Only base64 keeps the
// line ends of a file.
func fileOf(header message.Header, content []byte) string {
	if strings.EqualFold(header.Get("Content-Transfer-Encoding"), "base64") {
		return state.TextOf(content)
	}
	return textOf(content)
}

// contentURL matches a reference to another part of the email, such as the source of an image.
var contentURL = regexp.MustCompile(`cid:[^\s"'()<>]+`)

// orderAttachments sorts the attachments by name. It then makes the HTML refer to each attachment by
// its position, since a Content-ID may be generated anew for each attempt.
func (e *email) orderAttachments() {
	slices.SortStableFunc(e.Attachments, func(a, b attachment) int { return cmp.Compare(a.Name, b.Name) })
	e.HTML = contentURL.ReplaceAllStringFunc(e.HTML, func(url string) string {
		if i := slices.IndexFunc(e.Attachments, func(a attachment) bool { return url == "cid:"+a.id }); i >= 0 {
			return fmt.Sprintf("cid:(attachments.%d)", i)
		}
		return url
	})
}

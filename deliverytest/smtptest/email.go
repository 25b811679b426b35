package smtptest

import (
	"bufio"
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/emersion/go-message"
	_ "github.com/emersion/go-message/charset" // decodes other character sets than UTF-8
	"github.com/emersion/go-message/mail"
	"github.com/emersion/go-message/textproto"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file turns an email into a message of the final state. Golden files and the patterns in Ignore
// store the topic and the names of the fields, so those must not change.

// topic is the topic of all emails. It is not "email", because many services have a queue of that name.
const topic = "smtp"

// An envelope holds the addresses that a client gives in the commands MAIL and RCPT.
type envelope struct {
	// sender is the address that gets a bounce.
	sender string

	// recipients holds the addresses that get the email.
	recipients []string
}

// An email holds what does not depend on the library that has written it. The package comment
// describes the fields.
type email struct {
	Recipients  string       `json:"recipients"`
	ReturnPath  string       `json:"return_path,omitempty"`
	From        string       `json:"from,omitempty"`
	To          string       `json:"to,omitempty"`
	Cc          string       `json:"cc,omitempty"`
	ReplyTo     string       `json:"reply_to,omitempty"`
	Subject     string       `json:"subject,omitempty"`
	Text        string       `json:"text,omitempty"`
	HTML        string       `json:"html,omitempty"`
	Attachments []attachment `json:"attachments,omitempty"`
}

// publishing returns the operation that sends an email with the given envelope and data. A mail server
// accepts any data, so whatever cannot be decoded is compared as it is.
func publishing(env envelope, data []byte) op.Operation {
	header, body := split(data)
	e := email{
		Recipients: list(env.recipients),
		From:       addresses(header, "From"),
		To:         addresses(header, "To"),
		Cc:         addresses(header, "Cc"),
		ReplyTo:    addresses(header, "Reply-To"),
		Subject:    headerText(header, "Subject"),
	}
	if from, err := mail.ParseAddress(header.Get("From")); err != nil || from.Address != env.sender {
		e.ReturnPath = env.sender
	}
	e.addParts(header, body)
	e.orderAttachments()

	encoded, _ := json.Marshal(e) // An email has only strings.
	o := op.Publishing(op.Message{Topic: topic, Body: encoded, Headers: otherHeaders(header), IsForPerson: true}, op.NoRisk)
	o.Text += ": an email to " + e.Recipients
	return o
}

// headerLines matches the lines at the start of an email that have the form of headers.
var headerLines = regexp.MustCompile(`^(?:[!-9;-~]+[ \t]*:.*\n(?:[ \t].*\n)*)*`)

// split returns the header and the body of an email. If no empty line separates them, the body begins
// at the first line that is no header.
func split(data []byte) (message.Header, []byte) {
	lines := headerLines.Find(data)
	header, err := textproto.ReadHeader(bufio.NewReader(strings.NewReader(string(lines) + "\r\n")))
	if err != nil {
		return message.Header{}, data
	}
	return message.Header{Header: header}, bytes.TrimPrefix(data[len(lines):], []byte("\r\n"))
}

// headerText returns the decoded values of the headers with the given name.
func headerText(header message.Header, name string) string {
	var values []string
	for fields := header.FieldsByKey(name); fields.Next(); {
		text, err := fields.Text()
		if err != nil {
			text = fields.Value()
		}
		values = append(values, state.TextOf([]byte(text)))
	}
	return strings.Join(values, ", ")
}

// addresses returns the addresses in the headers with the given name, each in the form
// "Ann <ann@example.org>" or "ann@example.org".
func addresses(header message.Header, name string) string {
	parsed, err := mail.ParseAddressList(strings.Join(header.Values(name), ", "))
	if err != nil {
		return headerText(header, name)
	}
	var texts []string
	for _, a := range parsed {
		if a.Name == "" {
			texts = append(texts, a.Address)
		} else {
			texts = append(texts, a.Name+" <"+a.Address+">")
		}
	}
	return list(texts)
}

// list joins the distinct addresses in sorted order.
func list(addresses []string) string {
	addresses = slices.Clone(addresses)
	slices.Sort(addresses)
	return strings.Join(slices.Compact(addresses), ", ")
}

// omittedHeaders holds the names of the headers that [otherHeaders] leaves out, in lower case.
var omittedHeaders = []string{
	// These are fields of an email.
	"from", "to", "cc", "reply-to", "subject",
	// These differ between attempts or between libraries.
	"date", "message-id", "dkim-signature", "user-agent", "x-mailer",
	// These say how the body is encoded.
	"mime-version", "content-type", "content-transfer-encoding", "content-disposition",
}

// otherHeaders returns the decoded headers that are not in [omittedHeaders], such as List-Unsubscribe.
func otherHeaders(header message.Header) map[string]string {
	others := map[string]string{}
	for fields := header.Fields(); fields.Next(); {
		if name := fields.Key(); !slices.Contains(omittedHeaders, strings.ToLower(name)) {
			others[name] = headerText(header, name)
		}
	}
	return others
}

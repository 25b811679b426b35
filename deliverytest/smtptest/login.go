package smtptest

import (
	"slices"
	"strings"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// This file accepts any login. It never reads the credentials, so they cannot reach a report.

// challenges holds the server's prompts for each mechanism of authentication.
var challenges = map[string][]string{
	"PLAIN":    {""},
	"LOGIN":    {"Username:", "Password:"},
	"CRAM-MD5": {"<1.1@deliverytest>"},
	"XOAUTH2":  {""},
}

// AuthMechanisms returns the sorted names of the mechanisms that the server offers.
func (s *session) AuthMechanisms() (names []string) {
	for name := range challenges {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// Auth begins a login. The error for an unknown mechanism does not quote its name, since a faulty
// client may send a password in that place.
func (s *session) Auth(mechanism string) (sasl.Server, error) {
	prompts, isKnown := challenges[mechanism]
	if !isKnown {
		s.gate.Refuse("a client of the mail server logs in by a mechanism that the server does not offer. " +
			"Let the client use one of " + strings.Join(s.AuthMechanisms(), ", "))
		return nil, smtp.ErrAuthUnknownMechanism
	}
	return &login{prompts}, nil
}

// A login succeeds as soon as the client has answered each prompt. It implements [sasl.Server].
type login struct {
	// unanswered holds the prompts that the client has not answered yet.
	unanswered []string
}

// Next takes the client's response, and returns the next prompt. The first response is nil unless the
// client has answered the first prompt in advance.
func (l *login) Next(response []byte) (challenge []byte, done bool, err error) {
	if response != nil {
		l.unanswered = l.unanswered[1:]
	}
	if len(l.unanswered) == 0 {
		return nil, true, nil
	}
	return []byte(l.unanswered[0]), false, nil
}

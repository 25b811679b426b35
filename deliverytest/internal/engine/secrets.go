package engine

import (
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file keeps secrets, such as passwords and tokens, out of a test's output and out of its
// golden file.

// secrets is a set of texts that must not be shown, such as passwords and tokens. It is safe for
// concurrent use.
type secrets struct {
	// mu guards forms.
	mu sync.Mutex
	// forms holds each secret as it is, and as it is escaped in a URL and in JSON. The longest
	// forms come first, so that a secret that contains another secret is hidden as a whole.
	forms []string
}

// add adds a secret to the set, together with its escaped forms. It ignores the empty string.
func (s *secrets) add(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if text == "" || slices.Contains(s.forms, text) {
		return
	}
	inJSON, _ := json.Marshal(text)
	forms := []string{
		url.UserPassword("", text).String()[1:],
		url.QueryEscape(text),
		url.PathEscape(text),
		string(inJSON[1 : len(inJSON)-1]),
		text,
	}
	s.forms = append(s.forms, slices.Compact(forms)...)
	slices.SortStableFunc(s.forms, func(a, b string) int { return len(b) - len(a) })
}

// hide returns text with each secret of the set replaced by [state.Hidden].
func (s *secrets) hide(text string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, form := range s.forms {
		text = strings.ReplaceAll(text, form, state.Hidden)
	}
	return text
}

// Hide returns a report with each known secret replaced by [state.Hidden]. It also replaces the
// beginning of a secret that the report has cut short with "...".
func (t *Test) Hide(report string) string {
	report = t.secrets.hide(report)
	t.secrets.mu.Lock()
	defer t.secrets.mu.Unlock()
	for _, form := range t.secrets.forms {
		for n := len(form) - 1; n >= state.ShortestSecret && strings.Contains(report, form[:state.ShortestSecret]); n-- {
			report = strings.ReplaceAll(report, form[:n]+"...", state.Hidden+"...")
		}
	}
	return report
}

// hide returns a text that the code under test has printed or returned, with its secrets replaced.
// It replaces [Spec.Password], the secrets seen in HTTP requests, and anything else that looks like
// a secret.
func (r *run) hide(text string) string {
	var local secrets
	local.add(r.Password)
	for _, secret := range state.SecretsIn(text) {
		if r.mayBeSecret(secret) {
			local.add(secret)
		}
	}
	return r.secrets.hide(local.hide(text))
}

// hideError returns err if its message has no secrets. Otherwise it returns a new error, whose
// message has the secrets replaced as by [run.hide].
func (r *run) hideError(err error) error {
	if err == nil {
		return nil
	}
	if text := r.hide(err.Error()); text != err.Error() {
		return errors.New(text)
	}
	return err
}

// mayBeSecret reports whether text is long enough to be a secret, and occurs neither in the test's
// messages nor in the rows with which the run began.
func (r *run) mayBeSecret(text string) bool {
	return len(text) >= state.ShortestSecret && !state.IsKnown(text, r.Messages, r.seed)
}

// learnSecrets records those of the candidates that may be secrets, so that all later output hides
// them. The candidates are values from an HTTP request of the service, such as a token in a header.
// The caller holds run.mu.
func (r *run) learnSecrets(candidates []string) {
	for _, text := range candidates {
		if !slices.Contains(r.sentSecrets, text) && r.mayBeSecret(text) {
			r.sentSecrets = append(r.sentSecrets, text)
			r.secrets.add(text)
		}
	}
}

// unknownSecrets returns the possible secrets from the HTTP requests of r, for hiding in the golden
// file. It leaves out the values that the service has also stored in its database, since these are
// IDs. The caller must not hold run.mu.
func (r *run) unknownSecrets() *secrets {
	var sent []string
	r.locked(func() { sent = r.sentSecrets })
	unknown := new(secrets)
	if len(sent) == 0 {
		return unknown
	}
	// If the rows cannot be read, all possible secrets are hidden.
	rows, _ := r.rows()
	for _, text := range sent {
		if !state.IsKnown(text, nil, rows) {
			unknown.add(text)
		}
	}
	return unknown
}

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

// This file keeps secrets out of the output of a test, and out of its recorded file.

// secrets is a set of them. It is safe for concurrent use.
type secrets struct {
	mu sync.Mutex
	// forms holds each, also as it is in a URL and in JSON. The longest come first.
	forms []string
}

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

func (s *secrets) hide(text string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, form := range s.forms {
		text = strings.ReplaceAll(text, form, state.Hidden)
	}
	return text
}

// Hide returns a report without the secrets, or the starts of those that it has cut short.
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

// hide returns what the code under test has printed or returned, without the known secrets, and without what looks like one.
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

// hidden is [run.hide] for an error.
func (r *run) hideError(err error) error {
	if err == nil {
		return nil
	}
	if text := r.hide(err.Error()); text != err.Error() {
		return errors.New(text)
	}
	return err
}

func (r *run) mayBeSecret(text string) bool {
	return len(text) >= state.ShortestSecret && !state.IsKnown(text, r.Messages, r.seed)
}

// learnSecrets is told those that a request may have. The caller holds r.mu.
func (r *run) learnSecrets(candidates []string) {
	for _, text := range candidates {
		if !slices.Contains(r.sentSecrets, text) && r.mayBeSecret(text) {
			r.sentSecrets = append(r.sentSecrets, text)
			r.secrets.add(text)
		}
	}
}

// unknownSecrets returns those of the requests of r, apart from the IDs that it has stored.
func (r *run) unknownSecrets() *secrets {
	var sent []string
	r.locked(func() { sent = r.sentSecrets })
	unknown := new(secrets)
	if len(sent) == 0 {
		return unknown
	}
	rows, _ := r.rows() // without them, all are hidden
	for _, text := range sent {
		if !state.IsKnown(text, nil, rows) {
			unknown.add(text)
		}
	}
	return unknown
}

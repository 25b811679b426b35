package engine

import (
	"errors"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
)

// This file adds the secrets that only a run can show to those of the test: the secrets in the
// service's HTTP requests, and in what the code under test prints or returns.

// hide returns a text that the code under test has printed or returned, without the test's secrets
// and without anything else that looks like a secret.
func (r *run) hide(text string) string {
	text = r.Secrets.Hide(text)
	var local state.Secrets
	for _, secret := range state.SecretsIn(text) {
		if !strings.Contains(secret, state.Hidden) && r.mayBeSecret(secret) {
			local.Add(secret)
		}
	}
	return local.Hide(text)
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

// learnSecrets adds the secrets in the headers of an HTTP request of the service to those of the
// test, and also the other values in the request that may be secrets. The caller holds run.mu.
func (r *run) learnSecrets(request op.HTTPRequest) {
	for name, value := range request.Headers {
		r.Secrets.AddSetting(name, value)
	}
	for _, text := range request.Secrets {
		if !slices.Contains(r.sentSecrets, text) && r.mayBeSecret(text) {
			r.sentSecrets = append(r.sentSecrets, text)
			r.Secrets.Guess(text)
		}
	}
}

// recordedSecrets returns the secrets to hide in the golden file of r: those that are known by their
// origin, and the possible secrets in the HTTP requests of r. Of the latter, it leaves out the values
// that the service has also stored in its database, since these are IDs. The caller must not hold
// run.mu.
func (r *run) recordedSecrets() *state.Secrets {
	var sent []string
	r.locked(func() { sent = r.sentSecrets })
	secrets := r.Secrets.WithoutGuesses()
	if len(sent) == 0 {
		return secrets
	}
	// If the rows cannot be read, all possible secrets are hidden.
	rows, _ := r.rows()
	for _, text := range sent {
		if !state.IsKnown(text, nil, rows) {
			secrets.Guess(text)
		}
	}
	return secrets
}

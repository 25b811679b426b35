package engine

import (
	"encoding/json"
	"errors"
	"net/url"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/result"
)

// secrets holds what a run keeps out of all that the code under test prints or returns.
type secrets struct {
	// guard is taken last, so a caller may hold run.mu.
	guard sync.Mutex
	// forms holds each secret, also as it is in a URL and in JSON. The longest come first.
	forms []string
}

// addSecret reports whether text is a new one.
func (s *secrets) addSecret(text string) bool {
	s.guard.Lock()
	defer s.guard.Unlock()
	if text == "" || slices.Contains(s.forms, text) {
		return false
	}
	inJSON, _ := json.Marshal(text)
	s.forms = append(s.forms, url.UserPassword("", text).String()[1:], url.QueryEscape(text), url.PathEscape(text), string(inJSON[1:len(inJSON)-1]), text)
	slices.SortStableFunc(s.forms, func(a, b string) int { return len(b) - len(a) })
	s.forms = slices.Compact(s.forms)
	return true
}

func (s *secrets) hide(text string) string {
	s.guard.Lock()
	defer s.guard.Unlock()
	for _, form := range s.forms {
		text = strings.ReplaceAll(text, form, result.Hidden)
	}
	return text
}

// hidden returns an error of the code under test, without the secrets.
func (s *secrets) hidden(err error) error {
	if err == nil || s.hide(err.Error()) == err.Error() {
		return err
	}
	return errors.New(s.hide(err.Error()))
}

// learnSecrets is told those that a request may have. The caller holds r.mu.
func (r *run) learnSecrets(candidates []string) {
	const shortest = 6 // a shorter text occurs in too many others
	for _, text := range candidates {
		if len(text) >= shortest && !result.IsKnown(text, r.Messages, r.seedRows) && r.addSecret(text) {
			r.story.Rewrite(r.hide)
		}
	}
}

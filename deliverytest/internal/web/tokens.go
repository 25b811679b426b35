package web

import (
	"net/http/httptest"
	"slices"
	"strings"
	"sync"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
	"github.com/deliverylint/deliverylint/deliverytest/internal/state"
	"github.com/deliverylint/deliverylint/deliverytest/internal/words"
)

// This file remembers the tokens that the stubs have issued. A service that starts again asks for a
// new token, so even a token on which all fault-free runs agree may rightly differ after a fault.

// issuedTokens holds the access tokens and cookies in the responses of all stubs of one run. It is
// safe for concurrent use.
type issuedTokens struct {
	// mu guards tokens.
	mu sync.Mutex
	// tokens holds each issued token once. Elements are only appended.
	tokens []string
}

// tokensOf returns the issued tokens of the run to which process belongs.
func tokensOf(process op.Host) *issuedTokens {
	return process.State("issued tokens", func() (any, func() (any, error)) { return new(issuedTokens), nil }).(*issuedTokens)
}

// all returns the tokens that have been issued so far.
func (t *issuedTokens) all() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Clip(t.tokens)
}

// addFrom adds the tokens in a response: its cookies, the headers and fields that are named like a
// token, and a body of one word. A list, as of the tokens of devices, is data and is left out.
func (t *issuedTokens) addFrom(w *httptest.ResponseRecorder) {
	t.mu.Lock()
	defer t.mu.Unlock()
	add := func(token string) {
		if token != "" && !slices.Contains(t.tokens, token) {
			t.tokens = append(t.tokens, token)
		}
	}
	addNamed := func(name, value string) {
		if words.IssuedToken.MatchString(name) {
			add(value[strings.LastIndex(value, " ")+1:])
		}
	}
	response := w.Result()
	for _, cookie := range response.Cookies() {
		add(cookie.Value)
	}
	for name, values := range response.Header {
		addNamed(name, strings.Join(values, " "))
	}
	const longestToken = 8 << 10
	body := strings.Trim(w.Body.String(), "\" \r\n")
	if len(body) <= longestToken && !strings.ContainsAny(body, " \n{[<") {
		add(body)
	}
	state.EachSetting(body, addNamed)
}

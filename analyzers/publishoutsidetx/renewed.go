package publishoutsidetx

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// renewed: by the names on the way, the message is a mail or a text with a link or a code,
// and who waits for it can ask for another at once. Of a link that is sent when something
// is made, the module has a function that sends it again.
func renewed(p *engine.Result, s *paths.Candidate) bool {
	if s.Category != dualWrite && s.Category != afterCommit {
		return false
	}
	names := []string{plain(s.Func.Name)}
	for _, l := range s.Site().Path {
		names = append(names, plain(l.Node.Text), plain(l.Func.Name))
	}
	for _, n := range names {
		if containsAny(n, askedFor()) || strings.Contains(n, "reset") && containsAny(n, []string{"mail", "link", "token", "request", "sms"}) {
			return true
		}
	}
	for _, link := range links() {
		if slices.ContainsFunc(names, func(n string) bool {
			return containsAny(n, link) && containsAny(n, []string{"mail", "sms", "code", "link"})
		}) {
			return resent(p, s, link)
		}
	}
	return false
}

// resent: some function sends such a link again, by its name or because it calls what
// sends this one.
func resent(p *engine.Result, s *paths.Candidate, link []string) bool {
	again := func(symbol string) bool {
		f := p.IR.Funcs[symbol]
		return f != nil && !f.Test && p.Summary.Reach(symbol).Has(ir.Publishes) && strings.Contains(plain(f.Name), "resend")
	}
	if slices.ContainsFunc(s.Site().Path[1:], func(l paths.Frame) bool { return slices.ContainsFunc(p.Calls.Callers(l.Func.Symbol), again) }) {
		return true
	}
	return slices.ContainsFunc(p.IR.Order, func(symbol string) bool {
		return again(symbol) && containsAny(plain(p.IR.Funcs[symbol].Name), link)
	})
}

func plain(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }

// askedFor are in the names of what somebody asks for because he waits for a mail.
func askedFor() []string {
	return []string{"forgot", "resend", "magiclink", "loginlink", "logincode", "sendotp", "requestotp", "generateotp", "createotp", "otpmail", "otpemail", "otpcode", "otpsms"}
}

// links are the words for what a link is sent for, one list for each.
func links() [][]string {
	return [][]string{{"verif", "confirm", "activat"}, {"invit"}}
}

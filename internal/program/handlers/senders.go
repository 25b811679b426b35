package handlers

import (
	"cmp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// This file identifies the sender of a webhook: the service, such as Stripe or GitHub, that calls it.
// The sender decides whether a failed request comes again.
//
// A sender is recognized by the code that checks its requests, and is recorded as the broker of the
// handler. The broker [catalog.AnySender] stands for a sender that is not recognized.

// IsWebhook reports whether the messages of h arrive as HTTP requests.
func (h *Handler) IsWebhook() bool { return h.Discovery == ByWebhook || h.Ack == ir.AckResponse }

// Sender returns the behavior that all senders of h share, or the zero value if h is no webhook.
func (h *Handler) Sender() catalog.Sender {
	if !h.IsWebhook() {
		return catalog.Sender{}
	}
	sender := catalog.SenderOf(h.Broker)
	for _, other := range h.otherSenders {
		sender = sender.Or(catalog.SenderOf(other))
	}
	return sender
}

// HasKnownSender reports whether the sender of any webhook is recognized.
func (set *Set) HasKnownSender() bool {
	for _, h := range set.roots {
		if h.IsWebhook() && h.Broker != catalog.AnySender {
			return true
		}
	}
	return false
}

// addSender records that the webhook h is called by the sender with the given broker name.
// It sets OnError to Skip if the senders of h repeat a request only when asked to.
func (h *Handler) addSender(broker string) {
	switch {
	case broker == catalog.AnySender, broker == h.Broker: // nothing new
	case h.Broker == catalog.AnySender:
		h.Broker = broker
	default:
		h.otherSenders = append(h.otherSenders, broker)
	}
	if h.Sender().Retries == catalog.RetriesOnRequest { // a failed request does not come again by itself
		h.OnError = ir.Skip
	}
}

// A senderCheck is the code by which an endpoint recognizes or authenticates its sender.
type senderCheck struct {
	// in is the function that contains the check.
	in *ir.Func
	// callee is the unqualified name of the function that is called to make the check, or "".
	callee string
	// broker names the sender.
	broker string
	// provider reports whether the check belongs to the protocol of a service that calls webhooks.
	// Otherwise the check is generic: any client may sign a request or send a secret.
	provider bool
	// verifies reports whether the containing function calls a verifier that the catalog lists.
	verifies bool
}

// findSenderChecks returns a check for each provider that f recognizes or, if there is none, any generic check.
func (set *Set) findSenderChecks(f *ir.Func) []senderCheck {
	if checks := set.providerChecks(f); len(checks) > 0 {
		return checks
	}
	if check, ok := genericCheck(f); ok {
		return []senderCheck{check}
	}
	return nil
}

// providerChecks returns a check for each provider whose envelope, verifier, library or header f uses:
//
//	webhook.ConstructEvent(body, signature, secret)
//	r.Header.Get("X-GitHub-Event")
func (set *Set) providerChecks(f *ir.Func) (checks []senderCheck) {
	var brokers []string
	verifies := false
	for n := range f.Calls() {
		switch {
		case set.decodesPushedMessage(f, n):
			brokers = append(brokers, n.PushBroker())
		case n.Entry != nil && n.Entry.Kind == catalog.Verify:
			brokers = append(brokers, cmp.Or(n.Entry.Broker, catalog.AnySender))
			verifies = true
		}
	}
	brokers = append(brokers, f.Exchange.Senders...)
	for _, header := range f.Exchange.Headers {
		brokers = append(brokers, catalog.BrokerOfHeader(header))
	}
	for i, broker := range brokers {
		if broker != "" && !slices.Contains(brokers[:i], broker) {
			checks = append(checks, senderCheck{in: f, broker: broker, provider: true, verifies: verifies})
		}
	}
	return checks
}

// decodesPushedMessage reports whether the call n of f decodes the envelope in which a broker pushes a
// message over HTTP. An envelope that was read from a store does not count, unless f takes a request.
func (set *Set) decodesPushedMessage(f *ir.Func, n *ir.Node) bool {
	if n.PushBroker() == "" {
		return false
	}
	return takesRequest(f) || !valueflow.NewTracer(set.values).OfArgs(f, n).Has(ir.FromStored)
}

// genericCheck returns the check that f makes if it compares secrets, verifies a signature, or reads
// a header that is named like either. Of several calls, the last one supplies the callee.
func genericCheck(f *ir.Func) (check senderCheck, ok bool) {
	check = senderCheck{in: f, broker: catalog.AnySender}
	for _, header := range f.Exchange.Headers {
		if heuristic.SecretHeader.Matches(header) || heuristic.SignatureName.Matches(header) {
			ok = true
		}
	}
	for n := range f.Calls() {
		if catalog.SecretComparers.Has(n.Static) || checksSignature(n) {
			check.callee, ok = calleeName(n), true
		}
	}
	return check, ok
}

// checksSignature reports whether n is named like the verification of a signature. A
// method that is only called Verify counts if an interface declares it, or its receiver is named
// like a signature. A call that returns only data cannot report a failed check.
func checksSignature(n *ir.Node) bool {
	mayFail := n.ErrResult || n.BoolResult || !n.DataResult
	if !mayFail || !heuristic.SignatureCheckFunc.Matches(n.Text) {
		return false
	}
	isPlainVerify := n.Static != "" && calleeName(n) == "Verify"
	return !isPlainVerify || heuristic.SignatureName.Matches(n.Text)
}

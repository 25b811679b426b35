package op

import "fmt"

// A Verdict is the engine's decision whether to inject a fault into a request or its response, and
// which fault. The proxy carries the verdict out. If the proxy cannot do that, it calls
// [RefuseVerdict].
type Verdict int

const (
	// Pass lets the request go to the server, or the response go to the client, without a fault.
	Pass Verdict = iota

	// Fail gives the client an error. Applied to a request, Fail keeps the request from the server.
	// Applied to a response, Fail withholds the response although the request has already taken
	// effect.
	Fail

	// Cut closes the client's connection, as the crash of the client's process does.
	Cut

	// Hold runs an autocommit write inside a transaction, and commits the transaction only when the
	// engine has let the write's response pass (see [After]). Meanwhile another process can race
	// with the write.
	Hold

	// Lose discards a published message. If the publisher has asked the broker for a confirmation,
	// the publisher is told that the publish has succeeded.
	Lose

	// Misroute treats a published message as if no queue were bound to its topic. The publisher
	// learns of the loss only if it has asked for that, as with RabbitMQ's mandatory flag.
	Misroute

	// Down fails a request as a database outage does: the request does not take effect, and its
	// session is closed. The process's other sessions are closed too if they hold state on the
	// server, such as an advisory lock.
	Down

	// Deadlock fails a statement with the server's deadlock error, and rolls back the statement's
	// transaction.
	Deadlock

	// Throttle rejects an HTTP request with the status 429, Too Many Requests.
	Throttle

	// verdictCount is the number of constants of the type Verdict. It must stay the last constant.
	verdictCount
)

// verdictNames holds the name of the Go constant for each verdict.
var verdictNames = [verdictCount]string{
	Pass:     "Pass",
	Fail:     "Fail",
	Cut:      "Cut",
	Hold:     "Hold",
	Lose:     "Lose",
	Misroute: "Misroute",
	Down:     "Down",
	Deadlock: "Deadlock",
	Throttle: "Throttle",
}

// Verdicts returns each decision that the engine can give a proxy, such as Pass and Fail, in the
// order of their values.
func Verdicts() []Verdict {
	all := make([]Verdict, verdictCount)
	for i := range all {
		all[i] = Verdict(i)
	}
	return all
}

// String returns the name of the constant v, such as "Pass", or "Verdict(12)" for an unknown value.
func (v Verdict) String() string {
	if v < 0 || v >= verdictCount {
		return fmt.Sprintf("Verdict(%d)", int(v))
	}
	return verdictNames[v]
}

// RefuseVerdict ends the run with an error, because a proxy cannot carry out the engine's decision
// v for the request with the given name, or for the response to that request. A scenario would
// otherwise pass although its fault was never injected.
//
// A proxy calls RefuseVerdict in the default case of each switch on a verdict. The proxy then closes
// the client's connection without forwarding the operation or the response. It must still call the
// operation's [After] function once, if it has not called that function yet.
func RefuseVerdict(g Gate, v Verdict, name Name) {
	g.Refuse(fmt.Sprintf(
		"internal error in deliverytest: the proxy cannot carry out the verdict %v for the operation %q", v, name))
}

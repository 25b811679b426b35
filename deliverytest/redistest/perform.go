package redistest

import (
	"errors"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file asks the test engine for the faults of a request, and injects them.

// An action is what a client asks the server to do in one atomic step, as the test engine sees it.
type action struct {
	// operations holds the points at which the action can get a fault, with the acknowledgements
	// last. A fault at any of them applies to the whole action.
	operations []op.Operation

	// isTx is true if the server has queued the action's commands, and waits for EXEC.
	isTx bool

	// run runs the action on the server. It returns the reply for the client, and the response to
	// each operation that is no acknowledgement.
	run func() (reply value, responses []op.Response, err error)
}

// actionFor returns the action that runs r.
func (s *session) actionFor(r request) action {
	a := action{isTx: r.isTx}
	isOperation := r.role().usesData()
	if isOperation {
		o := r.operation(s.naming.Load())
		o.Session = s
		o.Lock, o.Unlocks = s.lockOf(r)
		a.operations = append(a.operations, o)
	}
	a.operations = append(a.operations, s.streamOperations(r)...)
	a.run = func() (value, []op.Response, error) {
		reply, changed, err := s.run(s.backend, r)
		if errors.Is(err, errStreamInScript) { // Say why before the client sees its connection end.
			s.gate.Refuse(err.Error())
			return reply, nil, errOver
		}
		var responses []op.Response
		if isOperation {
			responses = append(responses, r.response(reply, changed))
		}
		return reply, append(responses, r.streamResponses(reply)...), err
	}
	return a
}

// perform runs a on the server, and injects any fault that the test engine chooses for a or for its
// response. It returns the reply, which the client has been sent unless there is an error.
func (s *session) perform(a action) (reply value, err error) {
	name, verdict, waiting := s.askGate(a.operations)
	var responses []op.Response
	switch verdict {
	case op.Cut:
		waiting.report(nil)
		return reply, errOver
	case op.Down:
		waiting.report(nil)
		op.Reset(s.socket)
		return reply, errOver
	case op.Fail:
		if reply = (value{kind: failure, text: "ERR " + op.InjectedFailure}); a.isTx {
			reply.text = "EXECABORT Transaction discarded because of: " + op.InjectedFailure
			_, err = s.backend.do("DISCARD")
		}
	case op.Pass:
		reply, responses, err = a.run()
	default:
		op.RefuseVerdict(s.gate, verdict, name)
		waiting.report(nil)
		return reply, errOver
	}
	if err != nil {
		waiting.report(nil)
		return reply, err
	}
	switch verdict = waiting.report(responses); verdict {
	case op.Pass:
		s.reply(reply)
		return reply, nil
	case op.Fail:
		op.Reset(s.socket)
	case op.Cut:
	default:
		op.RefuseVerdict(s.gate, verdict, name)
	}
	return reply, errOver
}

// afters holds the functions that report the responses to the operations of one action.
type afters []op.After

// report gives the test engine the responses, or a failure for each operation if responses is nil.
// It returns the first verdict that is not [op.Pass], if there is one.
func (all afters) report(responses []op.Response) op.Verdict {
	first := op.Pass
	for i, after := range all {
		response := op.Response{HasFailed: true}
		if responses != nil {
			response = responses[i]
		}
		if verdict := after(response); first == op.Pass {
			first = verdict
		}
	}
	return first
}

// shortestTimeout is a lower bound for the default time that Redis client libraries wait for a
// reply. If the test engine pauses a request for longer than shortestTimeout and the client hangs
// up meanwhile, the client is assumed to have timed out.
const shortestTimeout = time.Second

// askGate asks the test engine about each of the operations, until one gets a fault. It returns the
// name of the last operation that it has asked about, such as "SET lock:*", the engine's decision,
// and the functions that must be told the responses.
//
// If the client has timed out and hung up while the engine paused the operations, askGate returns
// [op.Down] in place of [op.Pass], so that they do not run and the connection is reset. The client
// retries the request, and the length of a pause must not decide whether the request runs twice.
func (s *session) askGate(operations []op.Operation) (name op.Name, verdict op.Verdict, waiting afters) {
	asked := time.Now()
	for _, o := range operations {
		var after op.After
		name = o.Name
		verdict, after = s.gate.Before(o)
		if verdict != op.Cut && o.Kind != op.Ack {
			waiting = append(waiting, after)
		}
		if verdict != op.Pass {
			return name, verdict, waiting
		}
	}
	if s.hasHungUp() && time.Since(asked) > shortestTimeout {
		return name, op.Down, waiting
	}
	return name, op.Pass, waiting
}

// hasHungUp reports whether the client's connection has ended.
func (s *session) hasHungUp() bool {
	select {
	case <-s.hungUp:
		return true
	default:
		return false
	}
}

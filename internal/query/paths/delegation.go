package paths

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/program/summary"
)

// This file follows a function that is sent to another goroutine, while the sender waits for the reply.
// A store with a single writer works like this:
//
//	db.requests <- request{work, reply}; return <-reply // the sender
//	for r := range db.requests { r.reply <- r.work() }  // the receiver
//
// The receiver is walked as if the sender called it. It gets the sent value as an extra captured
// variable, which is a record that is named after the channel.

// delegate returns the states after the receivers have run a function that n sends.
// It returns nil if n is no such send, or if the receivers change nothing.
func (w *Walker) delegate(act *activation, s *State, n *ir.Node) []*State {
	if act.root || !receivesAfter(act.f, n) {
		return nil
	}
	for i, v := range n.Sent() {
		key := w.channelKey(n.Args[i])
		receivers := w.Prog.Summary.Receivers(key)
		if key == "" || len(receivers) == 0 {
			continue
		}
		sent := w.eval(act, s, v)
		if !sent.holdsFunc() {
			continue
		}
		var out []*State
		for _, t := range w.symbolTargets(receivers) {
			if w.Prog.Summary.IsRelevant(t.f.Symbol) && t.f != act.f {
				t.free = append(make([]value, len(t.f.Free)), newValue(record, key, nil, []value{sent}))
				out = append(out, w.invoke(act, s, n, t, make([]value, len(t.f.Params)))...)
			}
		}
		if out = changedStates(s, out); len(out) > 0 {
			return w.mergeStates(out)
		}
	}
	return nil
}

// received returns the value that delegate has passed to act through channel, or the unknown value.
func (w *Walker) received(act *activation, channel *ir.Value) value {
	if len(act.free) <= len(act.f.Free) {
		return value{}
	}
	if got := act.free[len(act.f.Free)]; got.name() == w.channelKey(channel) {
		return got.elems()[0]
	}
	return value{}
}

func (w *Walker) channelKey(channel *ir.Value) string {
	return memo.Get(&w.cache.channelKeys, channel, summary.ChannelKey)
}

// receivesAfter reports whether f has a receive among the nodes that are numbered after n. Neither its
// channel nor a path to it is checked, so an unrelated receive may be taken for the wait for a reply.
func receivesAfter(f *ir.Func, n *ir.Node) bool {
	return f.Any(func(m *ir.Node) bool { return m.ID > n.ID && m.ReceivesFromChannel() })
}

// changedStates drops the states whose bits equal those of before, in which the
// receiver did no work.
func changedStates(before *State, after []*State) []*State {
	return slices.DeleteFunc(after, func(s *State) bool {
		same := s.Local == before.Local && len(s.Txs) == len(before.Txs)
		for i := range s.Txs {
			same = same && s.Txs[i].Local == before.Txs[i].Local
		}
		return same
	})
}

// holdsFunc reports whether a is or contains a function.
func (a value) holdsFunc() bool {
	if a.kind == record {
		return slices.ContainsFunc(a.elems(), value.holdsFunc)
	}
	return a.kind == closure || a.kind == oneOf
}

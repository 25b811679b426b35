package outcome

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/ir/code"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// A goroutine runs to its end where it is started, and a send never has to wait. That
// is one of the possible schedules. Two things account for the others: a receive may take any value
// in the queue, and what the goroutine of the subject writes is unknown until something waits for it.

// An offer is one way in which a channel operation can proceed.
type offer struct {
	// index is that of the case of a select statement, or -1 for its default.
	index     int
	channel   *value
	value, ok *value
	// contents is what the channel holds afterwards, or nil if that does not change.
	contents *value
	// certain reports whether the operation does not depend on other code.
	certain bool
	// isRejection reports whether it receives the answer to a [Rejected] publish, which may come late.
	// expires reports whether a context ends before that answer.
	isRejection, expires bool
	// endsContext reports whether it receives from the Done channel of a context that may end at any time.
	endsContext bool
}

// communicate executes a send, a receive or a select statement.
func (a *activation) communicate(at int, states []*state) (out []*state) {
	in := &a.instrs[at]
	cases := in.Name
	switch in.Op {
	case code.Send:
		cases = "s"
	case code.Receive:
		cases = "r"
	}
	for _, s := range states {
		operands := a.getAll(s, in.Args)
		offers := a.offers(s, at, cases, operands)
		if len(offers) == 0 {
			a.run.end(s, Ending{How: Exits})
			continue
		}
		cond := newSymbol(s.fresh(at).at(len(offers)), 0)
		for _, o := range offers {
			cond.tags |= o.ok.tags & told
		}
		for i, s := range s.alternatives(len(offers), in, cond) {
			o := offers[i]
			if o.expires {
				s.cancelled = true
				s.learn(s.cancellation(o.channel.parentContext()).id, faultOf(outage))
			}
			if o.endsContext {
				s.setLastingError(o.channel.parentContext())
			}
			if o.contents != nil {
				s.store(o.channel, o.contents)
			}
			if o.certain && cases[o.index] == 'r' {
				s.race = nil
			}
			s.frame.regs[a.register[at]] = o.result(in)
			if o.certain || o.index < 0 || a.notify(at, s, operands, false) {
				out = append(out, s)
			}
		}
	}
	return out
}

func (o offer) result(in *code.Instr) *value {
	switch {
	case in.Op == code.Select:
		return tuple(append([]*value{numberOf(o.index), o.ok}, slices.Repeat([]*value{o.value}, len(in.Results)-2)...)...)
	case len(in.Results) == 2:
		return tuple(o.value, o.ok)
	}
	return o.value
}

func (a *activation) offers(s *state, at int, cases string, operands []*value) (offers []offer) {
	in := &a.instrs[at]
	blocks := in.Op != code.Select || in.N == 1
	if race := s.race; blocks { // waiting is no race
		s.race = nil
		defer func() { s.race = race }()
	}
	var empty []offer
	for i, direction := range cases {
		o := offer{index: i, channel: operands[2*i], value: zero, ok: one}
		switch contents := s.load(o.channel); {
		case o.channel == zero:
		case direction == 's' && !blocks && contents.isFullQueue(): // it depends on whether a receiver is ready
			o = s.send(o, operands[2*i+1])
			o.ok, o.certain = newSymbol(s.fresh(at), told), false
			offers = append(offers, o)
		case direction == 's':
			offers = append(offers, s.send(o, operands[2*i+1]))
		case contents.kind == queue && len(contents.elems) == 0 && contents.trait != closed:
			empty = append(empty, a.unknownReceipt(s, at, o))
		default:
			offers = append(offers, a.receipts(s, at, o, operands[2*i+1].name)...)
		}
	}
	isLate := slices.ContainsFunc(offers, func(o offer) bool { return o.isRejection })
	for i := range cases {
		if channel := operands[2*i]; isLate && channel.kind == done && s.cancellation(channel.parentContext()) == zero {
			offers = append(offers, offer{index: i, channel: channel, value: zero, ok: zero, expires: true})
		}
	}
	switch {
	case slices.ContainsFunc(offers, func(o offer) bool { return o.certain && (blocks || !o.isRejection) }):
	case !blocks:
		offers = append(offers, offer{index: -1, value: zero, ok: zero})
	case len(empty) > 0 && !a.isOnPath && !a.leadsOn && a.isInGoroutine() && !s.isAtOtherItem():
		a.run.abandon() // it waits for code that has not run yet, and may get the outcome from it
	case !s.struck, a.isInGoroutine():
		offers = append(offers, empty...)
	case len(empty) > 0 && len(offers) == 0: // it is more likely that the sender was missed than that there is none
		a.run.lost = true
	}
	return offers
}

func (a *activation) isInGoroutine() bool {
	return a.parent != nil && (a.site.op == code.Go || a.isCallback || a.parent.isInGoroutine())
}

// goroutineDepth returns the number of go statements that have led to a.
func (a *activation) goroutineDepth() (n int) {
	for c := a.site; c != nil; c = c.parent {
		n += ir.Btoi(c.op == code.Go)
	}
	return n
}

// isFullQueue reports whether v is the contents of a channel that is known to have no room.
func (v *value) isFullQueue() bool {
	return v.kind == queue && less(numberOf(len(v.elems)), v.rest) == no
}

// holding returns the queue v with other elements.
func (v *value) holding(elems []*value) *value {
	return newValue(value{kind: queue, trait: v.trait, elems: elems, rest: v.rest})
}

func (s *state) send(o offer, v *value) offer {
	if q := s.load(o.channel); q.kind == queue {
		o.contents, o.certain = q.holding(append(slices.Clip(q.elems), v)), true
	} else {
		o.contents = s.digest(0, q, v)
		s.forget(v, o.contents)
	}
	return o
}

// receipts returns what a receive from a channel with the given type of element may yield.
func (a *activation) receipts(s *state, at int, o offer, element string) (offers []offer) {
	isRejected := s.struck && a.run.Outcome == Rejected && !s.isAtOtherItem()
	switch q := s.load(o.channel); {
	case o.channel.kind == done && a.run.avoided != nil:
		o.ok, o.endsContext = zero, true
		return []offer{o}
	case o.channel.kind == done:
		cause := s.cancellation(o.channel.parentContext())
		if o.ok, o.certain = derive(0, cause), cause.isSet() == yes; cause != zero {
			return []offer{o}
		}
	case isRejected && catalog.SuccessReports.Has(element):
	case isRejected && catalog.DeliveryReports.Has(element):
		o.value, o.certain, a.run.heard = replyOf(Rejected), true, true
		o.isRejection = true
		return []offer{o}
	case o.channel.kind == reply && element == "error":
		o.value, o.certain, o.isRejection = o.channel.answer("", code.Error), true, isRejected
		return []offer{o}
	case q.kind != queue:
		return []offer{a.unknownReceipt(s, at, o)}
	case len(q.elems) == 0:
		o.ok, o.certain = zero, true
		return []offer{o}
	default:
		for i, elem := range q.elems {
			o.value, o.certain = elem, true
			o.contents = q.holding(slices.Concat(q.elems[:i], q.elems[i+1:]))
			if !slices.ContainsFunc(offers, func(p offer) bool { return p.value.id == elem.id }) {
				offers = append(offers, o)
			}
		}
	}
	return offers
}

func (a *activation) unknownReceipt(s *state, at int, o offer) offer {
	o.value = derive(s.fresh(at), s.load(o.channel)).ofItem(a.itemAt(s, at))
	o.ok = derive(1, o.value)
	return o
}

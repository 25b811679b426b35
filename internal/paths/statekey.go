package paths

import (
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

func lessKey(a, b ir.Key) bool {
	if a.Kind != b.Kind {
		return a.Kind < b.Kind
	}
	if a.A != b.A {
		return a.A < b.A
	}
	return !a.Bool && b.Bool
}

// key is the canonical form of the state; witnesses are no part of it.
func (s *State) key() string {
	var b strings.Builder
	s.writeBits(&b)
	b.WriteString(strconv.FormatUint(s.defers, 36))
	if s.failed {
		b.WriteByte('f')
	}
	if s.expected {
		b.WriteByte('e')
	}
	if s.appends {
		b.WriteByte('a')
	}
	for _, l := range s.loops {
		for _, t := range l.txs {
			b.WriteByte('x')
			b.WriteString(strconv.Itoa(t.id))
			b.WriteByte(':')
			b.WriteString(strconv.FormatUint(uint64(t.before), 36))
			b.WriteByte(':')
			b.WriteString(strconv.FormatUint(uint64(t.aged), 36))
		}
		b.WriteByte('l')
		b.WriteString(strconv.Itoa(l.head))
		b.WriteByte(':')
		b.WriteString(strconv.FormatUint(uint64(l.before), 36))
		b.WriteByte(':')
		b.WriteString(strconv.FormatUint(uint64(l.aged), 36))
	}
	for _, o := range s.out {
		b.WriteByte(o.key.Kind)
		b.WriteString(strconv.Itoa(o.key.A))
		if o.key.Bool {
			b.WriteByte('b')
		}
		b.WriteByte('=')
		b.WriteByte('0' + byte(o.out))
	}
	for _, v := range s.vals {
		b.WriteByte('v')
		b.WriteString(strconv.Itoa(v.node))
		for _, a := range v.of {
			a.write(&b)
		}
	}
	return b.String()
}

func (s *State) writeBits(b *strings.Builder) {
	b.WriteString(strconv.FormatUint(uint64(s.Local), 36))
	b.WriteByte('/')
	b.WriteString(strconv.FormatUint(uint64(s.Inherited), 36))
	for _, t := range s.Txs {
		b.WriteByte('t')
		b.WriteString(strconv.Itoa(t.id))
		if t.Outer {
			b.WriteByte('o')
		}
		if t.bare {
			b.WriteByte('b')
		}
		if t.nested > 0 {
			b.WriteByte('n')
			b.WriteString(strconv.Itoa(t.nested))
		}
		b.WriteString(strconv.FormatUint(uint64(t.Local), 36))
		b.WriteByte('/')
		b.WriteString(strconv.FormatUint(uint64(t.Inherited), 36))
	}
	b.WriteByte(';')
}

package catalog

import "slices"

// This file reads the section assume. Its entries answer the questions of fixes, and change no verdict.

// An Assumption holds what the user knows about the deployment of one function.
type Assumption struct {
	NamedSymbol
	Redeliveries Redeliveries
	Pools        Pools
}

// Redeliveries says how a broker treats a message that always fails, or is "".
type Redeliveries string

// LimitedRedeliveries means that the broker gives up after some deliveries, and keeps the message for a replay.
const LimitedRedeliveries Redeliveries = "limited"

// Pools says how the connection pools of a function's statements relate, or is "".
type Pools string

// SharedPool means that all statements use one pool.
const SharedPool Pools = "shared"

var assumptionFields = []field[Assumption]{
	wordField("redeliveries", "The broker limits the redeliveries of the messages that reach the function, and keeps a message that still fails.",
		[]string{string(LimitedRedeliveries)}, func(a *Assumption) *Redeliveries { return &a.Redeliveries }),
	wordField("pools", "All statements that the function runs, also through other functions, use one connection pool.",
		[]string{string(SharedPool)}, func(a *Assumption) *Pools { return &a.Pools }),
}

func (p *problems) readAssumptions(cfg *userFile, section pair) {
	for key, sym := range p.symbolKeys(section, parseFuncName) {
		a := Assumption{NamedSymbol: NamedSymbol{Symbol: sym, Source: p.source(key.line)}}
		before := len(p.errs)
		readFields(p, key, &a, assumptionFields)
		if a.Redeliveries == "" && a.Pools == "" && len(p.errs) == before {
			p.add(key.line, "%s: redeliveries or pools is missing", key.key)
		}
		cfg.Assumptions = append(cfg.Assumptions, a)
	}
}

// Assumptions returns the entries under assume.
func (c *Catalog) Assumptions() []Assumption { return c.assumptions }

// LimitsRedeliveries reports whether the settings say that the messages which reach a function have [LimitedRedeliveries].
func (c *Catalog) LimitsRedeliveries(function Symbol) bool {
	return slices.ContainsFunc(c.assumptions, func(a Assumption) bool { return a.Symbol == function && a.Redeliveries == LimitedRedeliveries })
}

// SharesPool reports whether the settings say that the statements of a function have a [SharedPool].
func (c *Catalog) SharesPool(function Symbol) bool {
	return slices.ContainsFunc(c.assumptions, func(a Assumption) bool { return a.Symbol == function && a.Pools == SharedPool })
}

package recovery

import (
	"sync"

	"github.com/deliverylint/deliverylint/internal/model"
)

// An Index holds the loops of a program that make up for a lost message by
// reading the database. It is read-only.
type Index struct {
	prog *model.Program

	// polled maps a table to the loops that read, publish and mark its rows.
	polled map[string][]Poller
	// resent maps a table to the loops that publish its rows without marking them.
	resent map[string][]Poller
	// swept maps a row type to the queries of the timer loops that process such
	// rows as a handler would.
	swept map[string][]Query
	// streams reports whether the module uses NATS streams, which retain messages.
	streams func() bool
}

// Find discovers the relays, pollers and sweepers of prog.
func Find(prog *model.Program) *Index {
	p := &Index{
		prog:   prog,
		polled: map[string][]Poller{},
		resent: map[string][]Poller{},
		swept:  map[string][]Query{},
	}
	p.streams = sync.OnceValue(p.usesJetStream)
	p.findPollers()
	p.findSweepers()
	return p
}

// HasSweepers reports whether a timer loop reprocesses the rows of any table.
func (p *Index) HasSweepers() bool { return len(p.swept) > 0 }

// Pollers returns the loops that read, publish and mark the rows of table.
func (p *Index) Pollers(table string) []Poller { return p.polled[table] }

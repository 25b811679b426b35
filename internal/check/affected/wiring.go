package affected

import (
	"cmp"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check/engine"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/program/valueflow"
)

// A wiring holds the facts that the analysis looks up by a name or a type, from any flow.
type wiring struct {
	Targets, Own, Broken             map[string]bool
	ImportsPostgres, ImportsOtherSQL bool

	Feeders  map[string][]string
	Clients  []*ir.Client
	DDL      []string
	UnsetIDs []ir.UnsetID
	Outboxes int

	// Handles holds the fields and globals that may hold a transaction, and Setters those that are
	// assigned one after their construction. Each has the classes of its values.
	Handles, Setters map[string]map[catalog.Class]bool
	RetryOptions     map[string][]ir.RetryOption
	// Libraries holds the functions of other modules that the program calls. One call anywhere may
	// show that it elects a leader, or that it reclaims pending messages.
	Libraries map[libraryCall]bool
}

type libraryCall struct {
	Symbol, Method string
	SkipsPending   bool
}

func wiringOf(prog *engine.Result) *wiring {
	p := prog.IR
	w := &wiring{
		Targets: p.Targets, Own: p.Own, Broken: p.Broken, ImportsPostgres: p.ImportsPostgres, ImportsOtherSQL: p.ImportsOtherSQL,
		Feeders: p.Feeders, Clients: p.Clients, DDL: p.DDL, UnsetIDs: p.UnsetIDs, Outboxes: len(p.OutboxFuncs),
		Handles: map[string]map[catalog.Class]bool{}, Setters: map[string]map[catalog.Class]bool{},
		RetryOptions: map[string][]ir.RetryOption{}, Libraries: map[libraryCall]bool{},
	}
	addHandle := func(classes map[string]map[catalog.Class]bool, key string, f *ir.Func, v *ir.Value) {
		if f == nil || !v.Contains((*ir.Value).AdmitsTx) {
			return
		}
		for _, d := range prog.Values.DefinitionsIn(f, v, valueflow.Search{Everywhere: true}) {
			if d.Class == catalog.Pool { // as a field is assumed to be
				continue
			}
			if classes[key] == nil {
				classes[key] = map[catalog.Class]bool{}
			}
			classes[key][d.Class] = true
		}
	}
	for key, stores := range p.Kept {
		for _, store := range stores {
			addHandle(w.Handles, key, p.Funcs[store.Func], store.Value)
		}
	}
	for f := range p.All() {
		for _, r := range f.Reassigns {
			addHandle(w.Setters, r.Key, f, r.Value)
		}
		if len(f.RetryOptions) > 0 {
			w.RetryOptions[f.Symbol] = f.RetryOptions
		}
		for n := range f.Calls() {
			if name := cmp.Or(n.Static, n.Iface); p.Own[f.Package] && isOfOtherModule(p, name) {
				w.Libraries[libraryCall{name, n.Method, n.Mode().SkipsPending}] = true
			}
		}
	}
	return w
}

// isOfOtherModule reports whether a function or type is neither in p nor in the standard library.
func isOfOtherModule(p *ir.Program, symbol string) bool {
	symbol = strings.TrimLeft(ir.WithoutTypeArgs(symbol), "(*")
	host, _, hasPath := strings.Cut(symbol, "/")
	if !hasPath || !strings.Contains(host, ".") {
		return false
	}
	for end := strings.LastIndexByte(symbol, '/'); end < len(symbol); end++ {
		if symbol[end] == '.' && p.Own[symbol[:end]] {
			return false
		}
	}
	return true
}

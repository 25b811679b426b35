package facts

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/heuristic"
	"github.com/deliverylint/deliverylint/internal/query/outboxes"
	"github.com/deliverylint/deliverylint/internal/query/paths"
)

// The parts of [Program.Outbox].
type (
	OutboxWriter = outboxes.Writer
	TxSource     = outboxes.Way
	OutboxRelay  = outboxes.Relay
	Publisher    = outboxes.Publisher
	PublishCall  = outboxes.PublishCall
)

// How a writer gets its transaction, and whether a relay runs.
const (
	ByParam      = outboxes.ByParam
	ByContext    = outboxes.ByContext
	ByReceiver   = outboxes.ByReceiver
	Started      = outboxes.Started
	NotLinked    = outboxes.NotLinked
	NeverStarted = outboxes.NeverStarted
)

// WriterFunc returns the function or method of an outbox writer, or nil if p cannot see it.
func WriterFunc(p *edit.Package, w outboxes.Writer) *types.Func {
	if p.IsHidden(w.Package) {
		return nil // the outbox of another service
	}
	if w.Type == "" {
		fn, _ := p.Lookup(w.Package, w.Name).(*types.Func)
		return fn
	}
	name, ok := p.Lookup(w.Package, strings.TrimPrefix(w.Type, "*")).(*types.TypeName)
	if !ok {
		return nil
	}
	member, _, _ := types.LookupFieldOrMethod(types.NewPointer(name.Type()), false, name.Pkg(), w.Name)
	fn, _ := member.(*types.Func)
	return fn
}

// A Relay is a function that drains an outbox.
type Relay struct {
	Table, Package string
	Pos            token.Position

	id ir.TableID
}

// OwnRelays returns the relays of the service that p belongs to: those that run in one of its programs,
// and those whose table it or one of its imports fills.
func OwnRelays(p *edit.Package) []Relay {
	q := Of(p)
	isNear := func(w Write) bool {
		writer := p.Module.PackageOf(w.Pos.Filename)
		return writer != nil && (writer.Types == p.Types || slices.Contains(p.Types.Imports(), writer.Types))
	}
	return slices.DeleteFunc(slices.Clone(q.Relays()), func(r Relay) bool {
		return !runsWith(p, r.Package) && !slices.ContainsFunc(q.CertainWrites(r.id), isNear)
	})
}

// runsWith reports whether the package with an import path is in the service of p, and in one of its programs.
func runsWith(p *edit.Package, path string) bool {
	calls, home := Of(p).prog.Calls, p.Types.Path()
	return paths.SameService(home, path) && calls.BinariesOf(home).Intersects(calls.BinariesOf(path))
}

// PlaceFor returns the position of a relay for the table of r that runs in a program of p. Several services
// may each have a table of that name. If there is no such relay, it returns that of r, and false.
func (r Relay) PlaceFor(p *edit.Package) (token.Position, bool) {
	for _, other := range Of(p).prog.Recovery.OutboxRelays() {
		if other.Table.Name == r.Table && runsWith(p, other.Func.Package) {
			return other.Func.Pos.Start(), true
		}
	}
	return r.Pos, false
}

func (p *Program) relays() (list []Relay) {
	seen := map[string]bool{}
	for _, r := range p.prog.Recovery.OutboxRelays() {
		if !seen[r.Table.Name] {
			seen[r.Table.Name] = true
			list = append(list, Relay{Table: r.Table.Name, Package: r.Func.Package, Pos: r.Func.Pos.Start(), id: r.Reads[0].Effect.TableID()})
		}
	}
	return list
}

// OmitsOutboxKey reports whether writer, or a function below it, builds a message of a scaffolded outbox without a key.
func OmitsOutboxKey(writer *edit.Func) bool {
	return slices.ContainsFunc(Below(writer.File, writer.Node), func(fn *edit.Func) bool {
		return edit.Contains(fn.Node, func(lit *ast.CompositeLit) bool {
			message := ssax.NamedOf(fn.Info.TypeOf(lit))
			if message == nil || message.Obj().Name() != "Message" || message.Obj().Pkg() == fn.Types || !hasConcurrentRelay(message.Obj().Pkg()) {
				return false
			}
			return !edit.Contains(lit, func(field *ast.KeyValueExpr) bool {
				return slices.Contains(lit.Elts, ast.Expr(field)) && slices.Contains([]string{"Key", "AggregateID"}, fn.Source(field.Key))
			})
		})
	})
}

// hasConcurrentRelay reports whether pkg is a scaffolded outbox that keeps the order only within a key.
func hasConcurrentRelay(pkg *types.Package) bool {
	relay := pkg.Scope().Lookup("Relay")
	return relay != nil && ssax.HasMember(relay.Type(), "Workers") && pkg.Scope().Lookup("Enqueue") != nil && !ssax.IsWiredOutbox(pkg)
}

// StoresMessage reports whether the call of s adds a row to an outbox. Any action that publishes counts.
// So does an insert if a relay reads its table, or if the table is named like an outbox.
func StoresMessage(s *edit.Site) bool {
	actions, _ := actionsIn(s, s.Call)
	return slices.ContainsFunc(actions, func(a action) bool {
		if a.kind == publishes {
			return true
		}
		isDrained := slices.ContainsFunc(Of(s.Package).Relays(), func(r Relay) bool { return a.table().MustBe(r.id) })
		isInsert := a.kind == writesRows && a.onlyInserts()
		return isInsert && (isDrained || heuristic.OutboxTable.Matches(a.effect.Table))
	})
}

package lower

import (
	"slices"

	"golang.org/x/tools/go/ssa"

	"github.com/deliverylint/deliverylint/internal/front/defs"
	"github.com/deliverylint/deliverylint/internal/front/ssax"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// unknownOrder stands for an order that a part of the query may have.
var unknownOrder = []sqltext.SortKey{{}}

// order returns the keys by which a chain sorts its rows. It returns nil only if the chain is known to have none.
func (q *queryReader) order(links []link) (keys []sqltext.SortKey) {
	if catalog.TraitsOf(links[0].entry.Library).StructTag == "bson" {
		return q.orderOption(links[0])
	}
	for _, l := range slices.Backward(links) {
		switch name := ssax.CalleeName(l.call); {
		case catalog.QueryExtenders.Has(name) && !onlyLocks(l):
			keys = append(keys, unknownOrder...)
		case catalog.SortMethods.Has(name):
			for _, arg := range flatArgs(l.call) {
				keys = append(keys, sortKeys(q.knownText(l.at.With(arg)))...)
			}
		}
	}
	return keys
}

// onlyLocks reports whether all that l adds to a query is a locking clause.
func onlyLocks(l link) bool { return locksRows(l) && len(flatArgs(l.call)) == 1 }

func sortKeys(text string) []sqltext.SortKey {
	if keys := sqltext.ParseOrder(text); len(keys) > 0 {
		return keys
	}
	return unknownOrder
}

// orderOption returns the order that the options of a MongoDB query ask for:
//
//	rows.Find(ctx, filter, options.Find().SetSort(bson.D{{Key: "seq", Value: 1}}))
func (q *queryReader) orderOption(query link) (keys []sqltext.SortKey) {
	for _, arg := range flatArgs(query.call) {
		for call, _ := ssax.Unbox(arg).(*ssa.Call); call != nil; {
			receiver, args := ssax.ReceiverAndArgs(&call.Call)
			if catalog.SortMethods.Has(ssax.CalleeName(&call.Call)) && len(args) == 1 {
				return q.sortDocument(query.at.With(ssax.Unbox(args[0])))
			}
			call, _ = receiver.(*ssa.Call)
		}
	}
	return unknownOrder // the options may be built step by step
}

func (q *queryReader) sortDocument(document defs.Value) (keys []sqltext.SortKey) {
	for _, m := range q.entriesOf(document) {
		direction, _ := q.constant(m.Value)
		if direction != "1" && direction != "-1" {
			return unknownOrder
		}
		keys = append(keys, sqltext.SortKey{Column: q.knownText(m.Key), Descending: direction == "-1"})
	}
	if len(keys) == 0 {
		return unknownOrder
	}
	return keys
}

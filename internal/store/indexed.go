package store

import (
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/valueflow"
)

// overwritesIndexed: the document takes the place of the one that has its id, whatever that
// says, unless the request tells a version.
func overwritesIndexed(e *ir.Effect, a PartAsker) *Overwrite {
	doc, keys := e.Data.Whole, conditionKeys(e)
	if e.Data.Item {
		for _, name := range []string{"Version", "IfSeqNo"} {
			if a.Sources(doc.Field(name))&^ir.FromConst != 0 {
				keys = append(keys, "version")
			}
		}
		doc = doc.Field("Body")
	}
	return &Overwrite{Sets: []valueflow.Assignment{{From: a.Sources(doc)}}, Keys: keys, lineage: e.LineageOf}
}

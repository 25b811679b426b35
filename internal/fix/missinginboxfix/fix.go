// Package missinginboxfix repairs the findings of missinginbox.
package missinginboxfix

import (
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/claim"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix claims the message in the module's inbox, in one transaction with the write. If
// the write only appends an ID to a list, Fix skips an ID that is already there. In a module
// without an inbox, an insert that stores the message's ID gets a unique key.
func Fix(p *edit.Package, f *finding.Finding) []finding.Fix {
	write := p.CallAt(f.Pos)
	switch {
	case f.Retried:
		return fix.Decline("a retry loop generates the key again, and an inbox does not cover that", "create the key once, before the first attempt")
	case f.Remedy != "":
		return fix.Decline("the code does not show what makes two jobs the same", f.Remedy)
	case write == nil:
		return nil
	}
	if fixes := fixAppend(write); fixes != nil {
		return fixes
	}
	statement := p.CallAt(f.Flow[len(f.Flow)-1].Pos)
	if statement != nil && (len(p.Inbox) == 0 || p.Module.IsSupposed(p.Inbox[0].Pkg())) {
		if fixes := fixInsert(statement); fixes != nil {
			return fixes
		}
	}
	// The finding may be at the call of a function that itself decodes or handles the message.
	if statement != nil && claim.HasDeclaredID(statement) && !claim.HasDeclaredID(write) {
		write = statement
	}
	return claim.Fix(claim.Request{Write: write})
}

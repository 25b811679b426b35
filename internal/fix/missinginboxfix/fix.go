// Package missinginboxfix repairs the findings of missinginbox.
package missinginboxfix

import (
	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/claim"
	"github.com/deliverylint/deliverylint/internal/fix/txregion"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Fix claims the message in an inbox, in one transaction with the write.
func Fix(p *fix.Package, f *finding.Finding) []finding.Fix {
	write := p.CallAt(f.Pos)
	switch {
	case f.Retried:
		return fix.Decline("a retry loop generates the key again, and an inbox does not cover that")
	case f.Remedy != "":
		return fix.Decline("the code does not show what makes two jobs the same")
	case write == nil:
		return nil
	}
	// The finding may be at the call of a function that itself decodes or handles the message. Only Do
	// can cover that function from outside.
	statement := p.CallAt(f.Flow[len(f.Flow)-1].Pos)
	if statement != nil && claim.HasPayload(statement) && !(claim.HasPayload(write) && claim.HasDo(p)) {
		write = statement
	}
	return claim.Fix(claim.Request{Work: txregion.Work{Write: write}})
}

package facts

import (
	"errors"
	"go/ast"
	"go/types"

	"github.com/deliverylint/deliverylint/internal/fix"
	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/origin"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file asks the user for the facts that a fix needs and no code shows, and reads the answers from the settings.

// functionOf returns the name that the settings have for the declared function around s. It is zero outside a function.
func functionOf(s *edit.Site) catalog.Symbol {
	decl, ok := s.TopLevel().(*ast.FuncDecl)
	if !ok {
		return catalog.Symbol{}
	}
	return ir.SettingsSymbol(s.Info.Defs[decl.Name].(*types.Func).FullName())
}

// limitsRedeliveries reports whether the user has answered the question of askForLimit.
func limitsRedeliveries(s *edit.Site) bool {
	return Of(s.Package).Catalog().LimitsRedeliveries(functionOf(s))
}

// askForLimit returns an obstacle that a limit in the broker's own configuration would remove.
func askForLimit(s *edit.Site, obstacle string) error {
	return askAbout(s, obstacle, finding.Fact{
		What:      "the broker's limit of redeliveries",
		Condition: "the broker limits the redeliveries of these messages and keeps one that still fails, as a policy with a dead-letter queue does",
		Value:     "{redeliveries: " + string(catalog.LimitedRedeliveries) + "}",
		Cost:      "without such a limit, a message that always fails comes back forever",
	})
}

// SharesPool reports whether the user has answered the question of [AskForPool], and the code does
// not show that the pools a and b differ.
func SharesPool(s *edit.Site, a, b origin.Origin) bool {
	return Of(s.Package).Catalog().SharesPool(functionOf(s)) && !a.Distinct(b) && !isOpenedBeside(a, b) && !isOpenedBeside(b, a)
}

// isOpenedBeside reports whether pool comes from a call, while other comes from another call or is a
// parameter of the function that makes the call.
func isOpenedBeside(pool, other origin.Origin) bool {
	call, _ := pool.Call()
	otherCall, _ := other.Call()
	switch {
	case call == nil:
		return false
	case otherCall != nil:
		return types.ExprString(call) != types.ExprString(otherCall)
	}
	return other.Param != nil && other.Param.Parent().Contains(call.Pos())
}

// AskForPool returns an obstacle that is removed if all statements of the function of s use one pool.
func AskForPool(s *edit.Site, obstacle string) error {
	return askAbout(s, obstacle, finding.Fact{
		What:      "the shared connection pool",
		Condition: "all statements that " + functionOf(s).Name + " runs use one connection pool",
		Value:     "{pools: " + string(catalog.SharedPool) + "}",
		Cost:      "if their pools differ, the fix moves a statement to the wrong database",
	})
}

// askAbout returns an obstacle with the question for a fact about the function of s.
func askAbout(s *edit.Site, obstacle string, fact finding.Fact) error {
	fact.Section, fact.Key = "assume", functionOf(s).Qualified()
	if fact.Key == "" {
		return errors.New(obstacle)
	}
	return fix.Ask(obstacle, fix.Proposal{Fact: fact, Value: fact.Value, Likely: true}.Prerequisite())
}

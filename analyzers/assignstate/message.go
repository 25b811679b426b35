package assignstate

import (
	"cmp"
	"fmt"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/check"
	"github.com/deliverylint/deliverylint/internal/ir"
	"github.com/deliverylint/deliverylint/internal/know/catalog"
	"github.com/deliverylint/deliverylint/internal/query/guard"
	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// This file writes the message and the steps of a finding.

const regresses = "an out-of-order message overwrites a newer state"

// message describes s in one sentence.
func message(s *candidate) string {
	if s.arrival {
		return fmt.Sprintf("%s stores the time of arrival in %s, which is used for ordering: an out-of-order message counts as the newest", s.call().Node.Text, target(s))
	}
	if s.fault != nil {
		return faultMessage(s)
	}
	subject := s.call().Node.Text + " sets " + target(s)
	if s.field {
		subject = target(s) + " is set"
	}
	if s.evidence != nil {
		return fmt.Sprintf("%s with no guard, although %s: %s", subject, s.evidence.describe(), regresses)
	}
	return fmt.Sprintf("%s with no version or transition guard: %s", strings.TrimSpace(subject+" "+source(s)), regresses)
}

// describe returns e as a clause.
func (e *evidence) describe() string {
	switch e.kind {
	case storedVersion:
		return "the message's " + e.version + " is stored with it"
	case carriedVersion:
		return "the message has a " + e.version
	case ignoredAge:
		return "the message's " + e.version + " tells its age"
	case severalTopics:
		return "the topics " + e.topics + " share no order"
	case guardedElsewhere:
		return "the write at " + e.place() + " has one"
	}
	return "another event changes it at " + e.place()
}

// place returns the file and line of the other write.
func (e *evidence) place() string {
	return fmt.Sprintf("%s:%d", filepath.Base(e.other.Node.Pos.File), e.other.Node.Pos.Line)
}

// faultMessage names the obligation that the guard of s fails.
func faultMessage(s *candidate) string {
	subject, column := "the guard of "+target(s), s.fault.Column
	switch s.fault.Kind {
	case guard.RejectsNewer:
		return fmt.Sprintf("%s compares %s the wrong way round: an out-of-order message is stored, and a newer one is not", subject, column)
	case guard.ComparesArrival:
		return fmt.Sprintf("%s compares %s with the time of arrival: %s", subject, column, regresses)
	case guard.ComparesOtherValue:
		return fmt.Sprintf("%s compares %s with another value than it stores there: %s", subject, column, regresses)
	case guard.VersionNotStored:
		return fmt.Sprintf("%s compares %s, which the write does not store: %s", subject, column, regresses)
	case guard.Bypassed:
		return fmt.Sprintf("%s has an OR that gets past the test of %s: %s", subject, column, regresses)
	case guard.ComparesOtherRow:
		return fmt.Sprintf("%s reads %s from another row: %s", subject, column, regresses)
	case guard.ComparesUnlocked:
		return fmt.Sprintf("%s reads %s without locking the row: an out-of-order message overwrites a concurrent change", subject, column)
	}
	return fmt.Sprintf("%s admits the state %s, against the declared transitions: %s", subject, s.fault.State, regresses)
}

// target returns the name of the column or field.
func target(s *candidate) string {
	if s.write != nil && s.write.e.Op == catalog.Index {
		return "a search document"
	}
	owner, name := s.shownTable(), s.set.Name
	if s.field {
		owner, name = s.set.At.Owner, s.set.At.Field
	}
	if name == "" {
		return cmp.Or(owner, "stored state")
	}
	return ir.JoinNonEmpty(owner, name, ".")
}

// source describes the origin of the value, or returns "" if that was not traced.
func source(s *candidate) string {
	var values []string
	for _, value := range s.set.Consts {
		if value = cmp.Or(value, `""`); !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	switch isConstant := len(values) > 0 && !fromMessage(&s.set); {
	case isConstant && len(values) < 4 && !slices.ContainsFunc(values, isNumber):
		return "to " + strings.Join(values, " or ")
	case isConstant:
		return "to a constant"
	case s.set.At != nil && s.set.At.Value != "" && fromMessage(&s.set):
		return "from " + s.set.At.Value
	case fromMessage(&s.set):
		return "from the message"
	}
	return ""
}

// category returns the category of the finding.
func (s *candidate) category() string {
	if s.arrival {
		return arrivalTime
	}
	return unguarded
}

func isNumber(s string) bool {
	_, err := strconv.Atoi(s)
	return err == nil
}

func newFinding(s *candidate) finding.Finding {
	return check.NewFinding(s.site().At, Name, s.category(), message(s), steps(s)...)
}

// steps returns the handler's call, the site and the library call.
func steps(s *candidate) []finding.Step {
	var out []finding.Step
	add := func(pos token.Position, text string) {
		if len(out) == 0 || out[len(out)-1].Pos != pos {
			out = append(out, finding.Step{Pos: pos, Message: text})
			return
		}
		out[len(out)-1].Message = text
	}
	first, last := s.chain.Path[0], s.chain.Path[len(s.chain.Path)-1]
	add(first.Node.Pos.Start(), check.HandlerName(first.Func)+" makes this call for a message")
	if s.fault != nil && s.fault.Pos.IsValid() {
		add(s.fault.Pos, "the guard compares "+s.fault.Column)
	}
	if s.atField() {
		add(s.set.At.Pos.Start(), target(s)+" is assigned here, and stored below")
		for _, at := range s.chain.Path[1:] {
			if at.Func == s.set.Func { // otherwise nothing shows how the entity gets to the write
				add(at.Node.Pos.Start(), check.CallName(at.Node)+" saves it")
			}
		}
	} else {
		at := s.call()
		if i := len(s.chain.Path) - 2; at == last && i > 0 && !s.chain.Path[i].Func.Synthetic {
			at = s.chain.Path[i] // it shows which use of a shared statement is meant
		}
		add(at.Node.Pos.Start(), check.CallName(at.Node)+" leads to the write below")
	}
	add(last.Node.Pos.Start(), target(s)+" is overwritten here")
	out[len(out)-1].Crash = true
	return out
}

package rewrite

import (
	"errors"
	"go/ast"
	"go/types"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
	"github.com/deliverylint/deliverylint/internal/fix/facts"
)

// An Outcome says what follows a write. Its fields hold code.
type Outcome struct {
	// OnError handles the error err, and leaves.
	OnError string
	// OnNoRow leaves if the write has changed no row. It is "" if that does not matter.
	OnNoRow string
	// Provided is a further condition for OnNoRow, or "".
	Provided string
	// Then follows a success. It may be "".
	Then string
}

// Around returns the code before and after a call in the function of s that has the given results.
func (o Outcome) Around(s *edit.Site, results *types.Tuple) (before, after string, err error) {
	if results.Len() == 0 {
		return "", "", errors.New("the write returns no error")
	}
	res, onError, onNoRow := s.FreeName("res"), edit.Braced(o.OnError), edit.Braced(o.OnNoRow)
	if o.Provided != "" {
		onNoRow = "&& " + o.Provided + " " + onNoRow
	}
	count, _, _ := types.LookupFieldOrMethod(results.At(0).Type(), true, s.Types, "RowsAffected")
	_, isGorm := count.(*types.Var)
	switch method, _ := count.(*types.Func); {
	case o.OnNoRow == "" && isGorm:
		before, after = "if err := ", ".Error; err != nil "+onError
	case o.OnNoRow == "":
		before, after = "if "+strings.Repeat("_, ", results.Len()-1)+"err := ", "; err != nil "+onError
	case isGorm:
		before, after = res+" := ", "\nif err := "+res+".Error; err != nil "+onError+"\nif "+res+".RowsAffected == 0 "+onNoRow
	case method == nil:
		return "", "", errors.New("the write does not tell whether it has changed a row")
	default:
		before, after = res+", err := ", "\nif err != nil "+onError+"\nif "
		switch call := res + ".RowsAffected()"; {
		case method.Signature().Results().Len() == 1:
			after += call + " == 0 " + onNoRow
		case o.OnError == "return err" && o.OnNoRow == "return nil" && o.Provided == "":
			after += "n, err := " + call + "; err != nil || n == 0 " + onError
		default:
			after += "n, err := " + call + "; err != nil " + onError + " else if n == 0 " + onNoRow
		}
	}
	return before, strings.TrimSuffix(after+"\n"+o.Then, "\n"), nil
}

// Replaceable returns the handling of the write at s if [Outcome.Replace] would lose nothing of it.
func Replaceable(s *edit.Site) (*facts.Handling, error) {
	name := s.CalleeName(s.Call)
	switch h := facts.HandlingOf(s); {
	case h == nil, h.Distant, h.OnSuccess != nil, h.If != nil && h.If.Else != nil:
		return nil, errors.New("the code does more with the error of " + name + " than test or return it")
	case h.Made != nil && !edit.AllBlank(h.Made.Lhs[:len(h.Made.Lhs)-1]...):
		return nil, errors.New("the code uses the result of " + name)
	case h.OnError != nil && facts.EffectsOf(s.Package, h.OnError).Any(facts.Durable):
		return nil, errors.New("the code makes up for a failure of " + name)
	case h.Return != nil && s.Results().Len() != 1:
		return nil, errors.New("the function returns other results with the error of " + name)
	default:
		return h, nil
	}
}

// Replace puts o in place of the handling h of the write at s. It does not touch the call itself.
func (o Outcome) Replace(e *edit.Edits, s *edit.Site, h *facts.Handling) error {
	if h.Return != nil && !strings.HasPrefix(o.Then, "return ") {
		o.Then = strings.TrimPrefix(o.Then+"\nreturn nil", "\n")
	}
	before, after, err := o.Around(s, s.ResultsOf(s.Call))
	if err != nil {
		return err
	}
	if strings.HasSuffix(before, ", err := ") && o.OnNoRow != "" {
		if err := DeclareErr(e, s, h.Stmt, h.Stmts()); err != nil {
			return err
		}
	}
	rest := edit.Span{From: s.Call.End(), To: edit.Final(h.Stmts()).End()}
	line, _, _ := strings.Cut(s.Source(rest), "\n")
	if _, comment, ok := strings.Cut(line, " //"); ok {
		after = strings.Replace(after, "\n", " //"+comment+"\n", 1)
	}
	e.Between(h.Stmt.Pos(), s.Call.Pos(), before)
	e.Replace(rest, s.Indented(h.Stmt, after))
	return nil
}

// ContinueWith makes a function run more statements where ret would return no error. They must return.
func ContinueWith(e *edit.Edits, f *edit.File, ret *ast.ReturnStmt, statements string) error {
	if ret == nil || len(ret.Results) != 1 || f.Enclosing(ret).Results().Len() != 1 {
		return errors.New("the work does not end by returning an error")
	}
	switch x := ret.Results[0]; {
	case f.Info.Types[x].IsNil():
		e.Replace(ret, f.Indented(ret, statements))
	case edit.Plain(x):
		e.Replace(ret, f.Indented(ret, "if "+f.Source(x)+" != nil "+edit.Braced(f.Source(ret))+"\n"+statements))
	default:
		e.Between(ret.Pos(), x.Pos(), "if err := ")
		e.Behind(x, f.Indented(ret, "; err != nil "+edit.Braced("return err")+"\n"+statements))
	}
	return nil
}

// RollbackOf returns the statement that must precede a new return from the function that begins tx.
// It is "" if a deferred call always rolls back, or if the function is given the transaction.
func RollbackOf(tx *facts.Tx) (string, error) {
	if tx.Begin == nil {
		return "", nil
	}
	s := tx.Begin
	if tx.Rollback != nil {
		if len(tx.Commits) == 0 || edit.Encloses(tx.Rollback, tx.Commits[0].Call) {
			return "", errors.New("a deferred call decides whether the transaction commits")
		}
		if alwaysRollsBack(s.Package, tx.Rollback.Call) {
			return "", nil
		}
	}
	if len(tx.Commits) == 0 {
		return "", errors.New("an early return would leave the transaction open")
	}
	before, after, ok := strings.Cut(s.Discarded(tx.Commits[0].Call), ".Commit(")
	if !ok {
		return "", errors.New("the rollback that matches " + s.CalleeName(tx.Commits[0].Call) + " is not known")
	}
	return before + ".Rollback(" + after, nil
}

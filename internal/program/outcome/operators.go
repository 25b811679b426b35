package outcome

import (
	"go/token"
	"strconv"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// This file compares values and computes with them. A comparison has three results, and is maybe
// whenever the values do not decide it. The evaluator then follows both sides of the branch.

// A truth is the value of a condition. The order makes min a conjunction, and max a disjunction.
type truth uint8

const (
	no truth = iota
	maybe
	yes
)

func truthOf(b bool) truth {
	if b {
		return yes
	}
	return no
}

func (t truth) not() truth { return yes - t }

// or returns t as a value, which is open if t is not known.
func (t truth) or(open *value) *value {
	if t == maybe {
		return open
	}
	return boolOf(t == yes)
}

// isSet reports whether v differs from the zero value of its type.
func (v *value) isSet() truth {
	switch v.kind {
	case zeroValue:
		return no
	case symbol:
		return max(maybe, truthOf(v.nonzero || v.lo > 0 || v.hi < 0))
	case record: // it is set if any part is; a part of rest may have been overwritten
		set := min(maybe, v.rest.isSet())
		for _, elem := range v.elems {
			set = max(set, elem.isSet())
		}
		return set
	case reply:
		return maybe
	}
	return yes
}

// equal reports whether x == y.
func equal(x, y *value) truth {
	// Sorting the operands by kind leaves one case for each pair of kinds.
	if x.kind > y.kind {
		x, y = y, x
	}
	switch {
	case x.id == y.id:
		return yes
	case x == zero:
		return y.isSet().not()
	case y == zero:
		return x.isSet().not()
	case x.kind == symbol && y.kind == number: // the bounds can only rule it out
		return min(maybe, truthOf(x.lo <= y.integer() && y.integer() <= x.hi))
	case x.kind == symbol, y.kind == reply, x.kind == record: // the parts that are not known may agree
		return maybe
	case y.kind == fault: // err == sql.ErrNoRows
		return y.matches(x)
	case y.kind == detail && y.name == rpcStatus && x.kind == number: // status.Code(err) == codes.InvalidArgument
		return min(maybe, truthOf(!catalog.RPCRequestCodes.Has(strconv.FormatInt(x.integer(), 10))))
	case y.kind == detail && x.isConstant(): // pgErr.Code == "23505"
		return y.describedError().hasDetail(x, isEqual)
	case y.kind == detail:
		return maybe
	case x.kind == boxed && y.kind == boxed && x.name == y.name: // interfaces with the same dynamic type
		return equal(x.unboxed(), y.unboxed())
	}
	return no // both are known, and their ids differ
}

// less reports whether x < y. Only the bounds of integers can decide that.
func less(x, y *value) truth {
	switch {
	case x.id == y.id:
		return no
	case !x.hasBounds() || !y.hasBounds():
		return maybe
	case x.hi < y.lo:
		return yes
	case x.lo >= y.hi:
		return no
	}
	return maybe
}

// binary returns x op y. A result that is not known is a symbol derived from the operands, so the
// same expression yields the same symbol each time.
func (a *arena) binary(op token.Token, x, y *value) *value {
	if result, isComparison := compareBy(op, x, y); isComparison {
		if result == maybe {
			return a.derive(hash(op), x, y)
		}
		return boolOf(result == yes)
	}
	if x.isInteger() && y.isInteger() {
		if n, ok := arithmetic(op, x.integer(), y.integer()); ok {
			return numberOf(n)
		}
	}
	switch {
	case op == token.ADD:
		return a.add(x, y)
	case op == token.SUB && y == zero:
		return x
	}
	return a.derive(hash(op), x, y)
}

// compareBy returns x op y if op is a comparison.
func compareBy(op token.Token, x, y *value) (_ truth, isComparison bool) {
	switch op {
	case token.EQL:
		return equal(x, y), true
	case token.NEQ:
		return equal(x, y).not(), true
	case token.LSS:
		return less(x, y), true
	case token.GTR:
		return less(y, x), true
	case token.LEQ:
		return less(y, x).not(), true
	case token.GEQ:
		return less(x, y).not(), true
	}
	return maybe, false
}

// add returns x + y for strings, or for numbers that are not both constant. It keeps what a later test
// is likely to ask: that a message is not empty, or that a count is not zero.
func (a *arena) add(x, y *value) *value {
	switch {
	case x == zero:
		return y
	case y == zero:
		return x
	case x.kind == text && y.kind == text:
		return textOf(x.name + y.name)
	}
	sum := a.derive(hash(token.ADD), x, y)
	switch {
	case x.kind == text || y.kind == text: // "failed: " + reason
		sum.nonzero = true
	case x.kind == symbol && y.kind == number && x.lo >= 0: // failures++
		sum.lo = x.lo + y.integer()
	}
	return sum
}

// arithmetic returns x op y, or false if op is no such operation or would panic.
func arithmetic(op token.Token, x, y int64) (int64, bool) {
	switch {
	case op == token.ADD:
		return x + y, true
	case op == token.SUB:
		return x - y, true
	case op == token.MUL:
		return x * y, true
	case op == token.QUO && y != 0:
		return x / y, true
	case op == token.REM && y != 0:
		return x % y, true
	case op == token.AND:
		return x & y, true
	case op == token.OR:
		return x | y, true
	case op == token.XOR:
		return x ^ y, true
	case op == token.AND_NOT:
		return x &^ y, true
	case op == token.SHL && y >= 0:
		return x << y, true
	case op == token.SHR && y >= 0:
		return x >> y, true
	}
	return 0, false
}

package directive

import (
	"fmt"
	"go/types"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// IsSQL reports whether d is an [SQL] directive, which overrides all code.
func (d Directive) IsSQL() bool { return d.Verb == SQL }

// IsStatement reports whether d says all that a write does: its table, and its columns unless it deletes.
func (d Directive) IsStatement() bool {
	if d.Verb != Write {
		return d.Verb == SQL
	}
	hasColumns := len(d.Set)+len(d.Add) > 0 || d.Op == Delete
	return d.Table() != "" && hasColumns && len(d.Entity) == 0
}

var (
	// placeholder matches $1 or $1.Total, and the literals in which those are text.
	placeholder = regexp.MustCompile(`'[^']*'|\$\d+(\.[\pL_][\pL\pN_]*)*`)
	// blank matches a part of a suggested statement that was not filled in.
	blank = regexp.MustCompile(`<(table|column|key)>`)
)

// Statements parses the text of an [SQL] directive. The Param of a column counts the values from 1.
func (d Directive) Statements() (statements []sqltext.Statement, values []Value) {
	text := placeholder.ReplaceAllStringFunc(d.Statement, func(s string) string {
		if s[0] != '$' {
			return s
		}
		v, ok := value(s[1:])
		if !ok {
			return ":invalid"
		}
		if !slices.Contains(values, v) {
			values = append(values, v)
		}
		return "$" + strconv.Itoa(slices.Index(values, v)+1)
	})
	return sqltext.ParseText(text), values
}

func (d Directive) statementFlaw() string {
	statements, values := d.Statements()
	if word := blank.FindString(d.Statement); word != "" {
		return "has " + word + " in place of a name"
	}
	isUnbound := func(c sqltext.Column) bool { return c.ParamName != "" || c.Param > len(values) }
	for _, s := range statements {
		switch {
		case s.Table == "", s.Partial, s.Verb != sqltext.VerbSelect && !s.Writes, s.Verb == sqltext.VerbUpdate && len(s.Set) == 0:
			return "needs a complete SELECT, INSERT, UPDATE or DELETE"
		case slices.ContainsFunc(slices.Concat(s.Set, s.Compared, s.ConflictSet, s.ConflictCompared), isUnbound):
			return "has a placeholder that is not an argument, such as $0 or $1.Total"
		}
	}
	return ""
}

// Mismatch says which argument or field of an [SQL] directive the function fn lacks, or returns "".
func (d Directive) Mismatch(fn types.Object) string {
	sig, ok := fn.Type().Underlying().(*types.Signature)
	if d.Verb != SQL || !ok {
		return ""
	}
	_, values := d.Statements()
	if d.Handle != Receiver {
		values = append(values, Value{Arg: d.Handle + 1})
	}
	for _, v := range values {
		if v.Arg > sig.Params().Len() {
			return fmt.Sprintf("%s has no argument %d: they are numbered from 0", fn.Name(), v.Arg-1)
		}
		t := sig.Params().At(v.Arg - 1).Type()
		for name := range strings.FieldsFuncSeq(v.Field, func(r rune) bool { return r == '.' }) {
			if list, ok := t.Underlying().(*types.Slice); ok {
				t = list.Elem()
			}
			field, _, _ := types.LookupFieldOrMethod(t, true, fn.Pkg(), name)
			if _, ok := field.(*types.Var); !ok {
				return fmt.Sprintf("argument %d of %s has no field %s", v.Arg-1, fn.Name(), v.Field)
			}
			t = field.Type()
		}
	}
	return ""
}

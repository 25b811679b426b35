package verdict

import (
	"reflect"
	"runtime"
	"strings"
)

// A Case is a named function that recognizes one reason not to report a subject,
// such as a write or a call chain. It returns the zero Reason if it does not apply.
//
// Pass a declared function, a method value or a method expression. A function
// literal has no name that a reader could look up.
type Case[T any] func(subject T) Reason

// Answer applies c to subject and records the name of c in the reason. If c
// delegates to another case, the reason keeps the name of that one.
func (c Case[T]) Answer(subject T) Reason {
	why := c(subject)
	if !why.IsValid() {
		return Reason{}
	}
	if why.Case == "" {
		why.Case = CaseName(c)
	}
	return why
}

// CaseName returns the package and name of c without a receiver, such as
// "guard.branchOnStoredState". c may return a richer type than a [Case] does.
func CaseName[T, R any](c func(T) R) string {
	symbol := runtime.FuncForPC(reflect.ValueOf(c).Pointer()).Name()
	symbol = strings.TrimSuffix(symbol, "-fm") // a method value
	pkg, _, _ := strings.Cut(symbol[strings.LastIndexByte(symbol, '/')+1:], ".")
	return pkg + symbol[strings.LastIndexByte(symbol, '.'):]
}

// FirstCase returns the answer of the first case that applies to subject, or the
// zero Reason. Later cases do not run.
func FirstCase[T any](subject T, cases ...Case[T]) Reason {
	for _, c := range cases {
		if why := c.Answer(subject); why.IsValid() {
			return why
		}
	}
	return Reason{}
}

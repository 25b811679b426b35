package crash

import (
	"errors"
	"iter"
)

// This file confines a panic to one function of the analyzed program.
//
// A panic leaves caches and searches half updated, so a loop that went on with its next function
// could give wrong answers. Instead, the code that examines a function only blames it, and the
// analysis starts over without that function.

// maxOmitted bounds the repetitions, each of which costs up to a whole analysis.
const maxOmitted = 8

// Blame attributes a panic to the function with the given symbol, and passes it on. It must be
// deferred. Of nested calls, the innermost counts.
func Blame(symbol *string) {
	if value := recover(); value != nil {
		e := *New(value) // a copy, since sync.OnceValue hands one panic to all its callers
		if e.culprit == "" {
			e.culprit = *symbol
		}
		panic(&e)
	}
}

// Each yields the elements of list. It blames a panic in the loop on the function of the current one.
func Each[E any](list []E, symbolOf func(E) string) iter.Seq[E] {
	return func(yield func(E) bool) {
		var symbol string
		defer Blame(&symbol)
		for _, e := range list {
			if symbol = symbolOf(e); !yield(e) {
				return
			}
		}
	}
}

// Omissions maps the symbol of each function that is to be left out to the text of its panic.
type Omissions map[string]string

// WillRetry reports whether [Retry] starts over if the attempt that was given o returns err.
func (o Omissions) WillRetry(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && o != nil && e.culprit != "" && o[e.culprit] == "" && len(o) < maxOmitted
}

// Retry calls attempt, and calls it again whenever it raises or returns a panic that is blamed on
// one more function. It returns the results of the last call.
func Retry[T any](attempt func(Omissions) (T, error)) (result T, err error) {
	omitted := Omissions{}
	for {
		if panicked := Try(func() { result, err = attempt(omitted) }); panicked != nil {
			err = panicked
		}
		if !omitted.WillRetry(err) {
			return result, err
		}
		e, _ := errors.AsType[*Error](err)
		omitted[e.culprit] = e.cause()
	}
}

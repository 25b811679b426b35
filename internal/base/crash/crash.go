// Package crash turns a panic into an error of one line, which says how to report it.
//
// The stack is of no use to the reader of a report, so it is printed only if the environment
// variable [StackVariable] is set.
//
// The package also confines a panic to the analyzed function that causes it; see [Retry].
package crash

import (
	"fmt"
	"os"
	"path"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
)

// StackVariable names the environment variable that asks for the stack of each panic on standard error.
const StackVariable = "DELIVERYLINT_STACK"

const issues = "https://github.com/deliverylint/deliverylint/issues"

// An Error is a panic that was recovered.
type Error struct {
	// what is the value of the panic, and where the function that raised it.
	what, where string
	// culprit is the symbol of the user's function that was being examined, or "".
	culprit string
}

func (e *Error) Error() string {
	if e.culprit != "" {
		return "function " + e.culprit + ": " + e.cause()
	}
	return e.cause()
}

func (e *Error) cause() string {
	return fmt.Sprintf("internal error in %s: %s; please report it at %s, with the stack that %s=1 prints",
		e.where, e.what, issues, StackVariable)
}

// New returns the error for the result of recover. The deferred function must call it, since the
// stack is gone afterwards. A panic that [Group.Wait] has passed on keeps its first place.
func New(value any) *Error {
	if e, ok := value.(*Error); ok {
		return e
	}
	if wanted := os.Getenv(StackVariable); wanted != "" && wanted != "0" {
		fmt.Fprintf(os.Stderr, "panic: %v\n\n%s\n", value, debug.Stack())
	}
	return &Error{what: strings.Join(strings.Fields(fmt.Sprint(value)), " "), where: panickingFunc()}
}

// panickingFunc returns the first function below the runtime's frames for the current panic.
func panickingFunc() string {
	var pcs [32]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs[:])])
	isBelowPanic := false
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		switch {
		case frame.Function == "runtime.gopanic":
			isBelowPanic = true
		case isBelowPanic && !strings.HasPrefix(frame.Function, "runtime.") && !strings.HasPrefix(frame.Function, "internal/runtime/"):
			return path.Base(frame.Function)
		}
	}
	return "deliverylint"
}

// Recover stops a panic and stores it in *err. It must be deferred.
func Recover(err *error) {
	if value := recover(); value != nil {
		*err = New(value)
	}
}

// Try calls f and returns its panic, or nil.
func Try(f func()) (err error) {
	defer Recover(&err)
	f()
	return nil
}

// A Group is like a [sync.WaitGroup], but passes a panic on to the goroutine that waits. A panic
// that leaves its own goroutine would end the process.
type Group struct {
	running sync.WaitGroup
	once    sync.Once
	first   error
}

// Go calls f in a new goroutine.
func (g *Group) Go(f func()) {
	g.running.Go(func() {
		if err := Try(f); err != nil {
			g.once.Do(func() { g.first = err })
		}
	})
}

// Wait waits for all goroutines, and then panics if one of them has.
func (g *Group) Wait() {
	g.running.Wait()
	if g.first != nil {
		panic(g.first)
	}
}

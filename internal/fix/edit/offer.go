package edit

import (
	"slices"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// Safe returns the edits as a fix whose preconditions the caller has proved. It
// returns nil if the edited file cannot be formatted or does not type-check.
func (e *Edits) Safe(message string) []finding.Fix {
	if e.invalid {
		return nil
	}
	list := slices.Concat(e.importLines(), e.file.trimBlankLines(e.list))
	if fixes := e.file.validated(message, list); fixes != nil {
		return fixes
	}
	if tidy := e.file.formatted(list); tidy != nil {
		return e.file.validated(message, tidy)
	}
	return nil
}

// WhyInvalid returns the reason to decline if [Edits.Safe] has returned nil. Edits of a
// formatted file are formatted with it, so only another file can fail for its layout.
func (e *Edits) WhyInvalid() string {
	if e.file.IsFormatted() {
		return "the fix could not write code that compiles here"
	}
	return "the rewritten code would not compile, or would need gofmt, which has not formatted its file"
}

// Unsafe is like [Edits.Safe] for a fix that is correct only under an assumption.
func (e *Edits) Unsafe(message, assumption string, more ...string) []finding.Fix {
	return Assuming(e.Safe(message), append([]string{assumption}, more...)...)
}

// Assuming adds assumptions to fixes, which makes them unsafe. Without assumptions
// the fixes are unchanged.
func Assuming(fixes []finding.Fix, assumptions ...string) []finding.Fix {
	for i := range fixes {
		fix := &fixes[i]
		for _, a := range assumptions {
			if fix.Declined == nil && !slices.Contains(fix.Assumptions, a) {
				fix.Applicability = finding.Unsafe
				fix.Assumptions = append(fix.Assumptions, a)
			}
		}
	}
	return fixes
}

package report

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint"
	"github.com/deliverylint/deliverylint/internal/base/phrase"
)

// maxErrors bounds the errors that follow the findings, which they would otherwise bury.
const maxErrors = 10

// groupErrors puts the errors that follow from one missing module into one group.
func groupErrors(list []deliverylint.Error) (groups [][]deliverylint.Error) {
	for _, e := range list {
		i := -1
		if failed, ok := parseImportError(e); ok {
			i = slices.IndexFunc(groups, func(g []deliverylint.Error) bool { return failed.hasModuleOf(g[0]) })
		}
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], e)
	}
	return groups
}

// CountProblems counts the errors, and those of one missing module only once.
func CountProblems(list []deliverylint.Error) int { return len(groupErrors(list)) }

// writeErrors prints what could not be analyzed, with one line for each missing module.
func (t textWriter) writeErrors(w io.Writer, list []deliverylint.Error) {
	isComplete := t.opts.Context < 0
	groups := groupErrors(list)
	if isComplete {
		groups = slices.Collect(slices.Chunk(list, 1))
	}
	for i, g := range groups {
		if i == maxErrors && len(groups) > maxErrors+1 && !isComplete {
			fmt.Fprintf(w, "and %d more errors (-c -1 lists them all)\n", len(slices.Concat(groups[i:]...)))
			break
		}
		text := t.problem(g[0])
		if len(g) > 1 {
			text += "; the same for " + phrase.Count(len(g)-1, "more import") + " of that module"
		}
		fmt.Fprintln(w, printableLines(text))
	}
}

// An importError is the type checker's error for a package that did not load.
type importError struct {
	path string
	// module is module@version if the go command's reason names one, and otherwise "".
	module string
}

var (
	importErrorText = regexp.MustCompile(`^could not import (\S+) \((.*)`)
	moduleVersion   = regexp.MustCompile(`[\w./~-]+@v\d[\w.+-]*`)
)

func parseImportError(e deliverylint.Error) (importError, bool) {
	m := importErrorText.FindStringSubmatch(e.Message)
	if m == nil {
		return importError{}, false
	}
	return importError{m[1], moduleVersion.FindString(m[2])}, true
}

// hasModuleOf reports whether e is a failed import from the same module as a. If the errors
// name no module, one import path must lie below the other.
func (a importError) hasModuleOf(e deliverylint.Error) bool {
	b, ok := parseImportError(e)
	switch {
	case !ok:
		return false
	case a.module != "" || b.module != "":
		return a.module == b.module
	}
	return strings.HasPrefix(a.path+"/", b.path+"/") || strings.HasPrefix(b.path+"/", a.path+"/")
}

func (t textWriter) problem(p deliverylint.Error) string {
	if p.File == "" {
		return p.Message + " (not checked)"
	}
	return fmt.Sprintf("%s: %s (not checked)", t.place(p.File, p.Line, p.Column), p.Message)
}

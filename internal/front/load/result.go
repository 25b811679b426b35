package load

import (
	"cmp"
	"errors"
	"go/token"
	"go/types"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/packages"

	"github.com/deliverylint/deliverylint/internal/base/relpath"
	"github.com/deliverylint/deliverylint/internal/base/slicex"
)

// result collects what was loaded.
func (l *loader) result() *Result {
	res := l.res
	res.GoVersion = l.env.GOVERSION
	res.Types = map[string]*types.Package{}
	res.Partial = map[string]bool{}
	targeted, concerned := l.targetedModules(), l.reportedPackages()
	res.Scope, res.Outdated, res.ReadCopies = l.scope(), l.outdated, l.cfg.keepsCopies
	l.markServices(res.Scope.Services)
	for _, n := range l.needed {
		if n.types == nil {
			continue
		}
		if n.pkg != nil {
			n.pkg.Sibling, n.pkg.Shared = l.isSibling(n, targeted), n.shared
			n.pkg.Linked = n.linked
			res.Packages = append(res.Packages, n.pkg)
		}
		switch {
		case n.meta.ForTest == "":
			res.Types[n.meta.PkgPath] = n.types
			if !n.bodies && !n.whole && n.types != types.Unsafe {
				res.Partial[n.meta.PkgPath] = true
			}
		case n.pkg == nil:
			res.Types[n.meta.ID] = n.types
			res.Partial[n.meta.ID] = !n.whole
		}
	}
	res.Imports = ImportGraph{}
	for _, n := range l.nodes {
		if n.meta.ForTest == "" {
			res.Imports[n.meta.PkgPath] = n.metaImports()
		}
		if !n.bodies && n.isReplacedLocally() {
			res.UnreadLocal = append(res.UnreadLocal, n.sources...)
		}
	}
	for _, n := range l.needed {
		n.findMissing()
	}
	for _, n := range l.nodes {
		if !n.main && !n.target && !n.shared {
			continue
		}
		errs := slicex.Map(n.allErrors(l.cfg.Dir), func(e Error) Error { return l.explain(n, e) })
		if concerned[n] {
			res.Errors = append(res.Errors, errs...)
		} else {
			res.OtherErrors = append(res.OtherErrors, errs...)
		}
	}
	res.Errors, res.OtherErrors = sortErrors(res.Errors), sortErrors(res.OtherErrors)
	res.Crashed = slices.ContainsFunc(l.nodes, func(n *node) bool { return n.crashed })
	return res
}

// allErrors returns the errors of the go command, the parser and the type checker. A file
// contributes only its first syntax error, which also hides the type errors of its
// package. On one line, an error of the go command takes precedence.
func (n *node) allErrors(dir string) []Error {
	var all []Error
	malformed := map[string]bool{}
	for _, f := range n.files {
		if len(f.errors) > 0 {
			malformed[f.errors[0].Pos.Filename] = true
			all = append(all, Error{Pos: f.errors[0].Pos, Package: n.meta.PkgPath, Message: f.errors[0].Msg})
		}
	}
	type line struct {
		file string
		line int
	}
	told := map[line]bool{}
	for _, e := range n.meta.Errors {
		if e := n.listError(dir, e); !malformed[e.Pos.Filename] {
			told[line{e.Pos.Filename, e.Pos.Line}] = true
			all = append(all, e)
		}
	}
	for _, e := range n.errors {
		if len(malformed) == 0 && !told[line{e.Pos.Filename, e.Pos.Line}] {
			e.Message, e.Missing = clean(dir, e.Message), n.missingFor(e)
			all = append(all, e)
		}
	}
	return all
}

// positionPrefix matches a position at the start of a message.
var positionPrefix = regexp.MustCompile(`^((?:[A-Za-z]:)?[^\s:]+:\d+(:\d+)?): `)

// listError converts an error of the go command, whose position may be part of its
// message.
func (n *node) listError(dir string, e packages.Error) Error {
	pos, message := e.Pos, oneLine(errors.New(e.Msg)).Error()
	if m := positionPrefix.FindStringSubmatch(message); m != nil && (pos == "" || pos == "-") {
		pos, message = m[1], message[len(m[0]):]
	}
	return Error{Pos: parsePosition(dir, pos), Package: n.meta.PkgPath, Message: clean(dir, message)}
}

// clean makes a type error one line without absolute file names.
func clean(dir, message string) string {
	if abs, err := filepath.Abs(dir); err == nil {
		message = strings.ReplaceAll(message, abs+string(filepath.Separator), "")
	}
	return strings.ReplaceAll(message, "\n\t", ", ")
}

// parsePosition reads "file:line:column"; the file may be relative to dir.
func parsePosition(dir, s string) token.Position {
	var pos token.Position
	if s == "" || s == "-" {
		return pos
	}
	numbers := []int{}
	for len(numbers) < 2 {
		i := strings.LastIndexByte(s, ':')
		if i < 0 {
			break
		}
		number, err := strconv.Atoi(s[i+1:])
		if err != nil {
			break
		}
		numbers = append([]int{number}, numbers...)
		s = s[:i]
	}
	pos.Filename = s
	if !filepath.IsAbs(s) {
		if abs, err := filepath.Abs(filepath.Join(dir, s)); err == nil {
			pos.Filename = abs
		}
	}
	if len(numbers) > 0 {
		pos.Line = numbers[0]
	}
	if len(numbers) > 1 {
		pos.Column = numbers[1]
	}
	return pos
}

// sortErrors sorts errs by position and removes repeated messages on one line.
func sortErrors(errs []Error) []Error {
	slices.SortStableFunc(errs, func(a, b Error) int {
		return cmp.Or(relpath.Compare(a.Pos.Filename, b.Pos.Filename), a.Pos.Line-b.Pos.Line, a.Pos.Column-b.Pos.Column,
			cmp.Compare(a.Message, b.Message), cmp.Compare(a.Package, b.Package))
	})
	kept := errs[:0]
	for i, e := range errs {
		if i == 0 || e.Pos.String() != errs[i-1].Pos.String() || e.Message != errs[i-1].Message {
			kept = append(kept, e)
		}
	}
	return kept
}

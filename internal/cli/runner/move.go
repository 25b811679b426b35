package runner

import (
	"go/token"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/front/edits"
	"github.com/deliverylint/deliverylint/internal/front/load"
	"github.com/deliverylint/deliverylint/internal/know/finding"
)

// This file moves the positions of an outcome to where the code is after a change.

// move reports whether o still holds once its positions are moved. If not, o is left unusable.
func (o *outcome) move(change *load.Change) bool {
	for i := range o.Findings {
		// A fix depends on the comments and the layout of its files, and on the names in their packages.
		if r := recordOf(&o.Findings[i]); slices.ContainsFunc(r.files, change.Touches) || !r.move(change) {
			return false
		}
	}
	if slices.ContainsFunc(o.Problems, func(p Problem) bool { return change.Touches(p.File) }) {
		return false
	}
	return moveEach(o.Sites, change) && moveEach(o.Gaps, change) && moveEach(o.Consumers, change) &&
		moveEach(o.Problems, change) && moveEach(o.Warnings, change) && moveEach(o.Stats.Limits, change)
}

func moveEach[T any](list []T, change *load.Change) bool {
	for i := range list {
		if !recordOf(&list[i]).move(change) {
			return false
		}
	}
	return true
}

// A record holds all that one finding, site or other result says about places in the source.
type record struct {
	positions []*token.Position
	files     []string // of the positions and edits
	texts     []string
}

// recordOf collects the parts of a result by reflection, so that it misses no new field.
func recordOf[T any](result *T) *record {
	r := new(record)
	r.add(reflect.ValueOf(result))
	return r
}

func (r *record) add(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		r.texts = append(r.texts, v.String())
	case reflect.Pointer:
		r.add(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			r.add(v.Index(i))
		}
	case reflect.Struct:
		switch x := v.Addr().Interface().(type) {
		case *token.Position:
			r.positions, r.files = append(r.positions, x), append(r.files, filepath.FromSlash(x.Filename))
			return
		case *finding.Edit:
			r.files = append(r.files, filepath.FromSlash(x.File))
		}
		for field, value := range v.Fields() {
			if field.IsExported() { // the cache stores no others
				r.add(value)
			}
		}
	}
}

// move moves the positions of r, and reports whether its texts are still right.
func (r *record) move(change *load.Change) bool {
	for _, pos := range r.positions {
		if f := change.Files[filepath.FromSlash(pos.Filename)]; f != nil {
			moved, ok := f.Move(*pos)
			if !ok {
				return false
			}
			*pos = moved
		}
	}
	for name, f := range change.Files {
		if slices.ContainsFunc(r.texts, func(text string) bool { return r.isOutdated(text, name, f) }) {
			return false
		}
	}
	return true
}

var (
	lineSuffix = regexp.MustCompile(`^:(\d+)`)
	bareLine   = regexp.MustCompile(`(func at )?line (\d+)`)
)

// isOutdated reports whether a text of r may cite a line that has moved in the named file.
func (r *record) isOutdated(text, name string, f *edits.File) bool {
	for _, rest := range strings.Split(text, filepath.Base(name))[1:] {
		// Without a line, the name may head a diff.
		if m := lineSuffix.FindStringSubmatch(rest); m == nil || f.Moves(number(m[1])) {
			return true
		}
	}
	if !strings.Contains(text, "line ") { // much faster than the expression
		return false
	}
	for _, m := range bareLine.FindAllStringSubmatch(text, -1) {
		// A line without a file is in a file of the record, unless it is part of a function's title.
		isTitle, line := m[1] != "", number(m[2])
		if f.Moves(line) && (slices.Contains(r.files, name) || isTitle && f.HadFuncLit(line)) {
			return true
		}
	}
	return false
}

// number returns the value of a string of digits, or the largest int if that is too small.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

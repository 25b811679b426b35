package catalog

import (
	"reflect"
	"slices"
	"strings"
)

// This file reads what the struct tags of the store libraries say about one field.

// ColumnInTag returns the name under which a field is stored, or "" if its tag gives none.
func ColumnInTag(tag reflect.StructTag) string {
	for option := range strings.SplitSeq(tag.Get("gorm"), ";") {
		if name, ok := strings.CutPrefix(strings.TrimSpace(option), "column:"); ok {
			return name
		}
	}
	for _, key := range []string{ColumnTag, "bun", "pg", "bson", "redis"} {
		if name, _, _ := strings.Cut(tag.Get(key), ","); name != "" && name != "-" && !strings.Contains(name, ":") {
			return name
		}
	}
	return ""
}

// IsNeverInserted reports whether an ORM leaves a field out of a new row, given its part of the tag.
func IsNeverInserted(tag string) bool {
	options := strings.FieldsFunc(tag, func(c rune) bool { return c == ';' || c == ',' })
	if strings.Contains(tag, "<-") { // GORM's permission to write
		return slices.Contains(options, "<-:false") || slices.Contains(strings.Split(tag, ";"), "<-:update")
	}
	return slices.ContainsFunc(options, func(o string) bool { return oneOf(o, "-", "-:all", "->", "scanonly") })
}

package ir

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/sqltext"
)

// A Text is a string, or the spelling of a bool or number, of which some parts may
// be unknown. Adjacent constant parts are merged. The empty Text is the empty string.
type Text []TextPart

// A TextPart is a constant or, if Unknown is set, a gap.
type TextPart struct {
	// Value is the constant. For a gap it is the format verb that printed it, if any.
	Value   string
	Unknown bool
	// Func and Param identify the parameter that fills the gap, if Func is set.
	Func  string
	Param int
	// Location is the key of the field or global that fills the gap, if any.
	Location string
}

// ConstText returns the Text of the constant s.
func ConstText(s string) Text {
	if s == "" {
		return Text{}
	}
	return Text{{Value: s}}
}

// UnknownText returns a Text that is one gap.
func UnknownText() Text { return Text{{Unknown: true}} }

// Concat returns t followed by u, without modifying either.
func (t Text) Concat(u Text) Text {
	out := slices.Clone(t)
	for _, part := range u {
		if last := len(out) - 1; last >= 0 && !part.Unknown && !out[last].Unknown {
			out[last].Value += part.Value
		} else if part != (TextPart{}) {
			out = append(out, part)
		}
	}
	return out
}

// Const returns the value of t and whether it has no gaps.
func (t Text) Const() (string, bool) {
	if slices.ContainsFunc(t, func(p TextPart) bool { return p.Unknown }) {
		return "", false
	}
	return t.String(), true
}

// MayEqual reports whether t and u can be the same string, judging by their constant prefixes.
func (t Text) MayEqual(u Text) bool {
	a, aIsWhole := t.prefix()
	b, bIsWhole := u.prefix()
	return a == b || !aIsWhole && strings.HasPrefix(b, a) || !bIsWhole && strings.HasPrefix(a, b)
}

func (t Text) prefix() (s string, isWhole bool) {
	if s, isWhole = t.Const(); isWhole || t[0].Unknown {
		return s, isWhole
	}
	return t[0].Value, false
}

// String returns t with each gap shown as its location in braces, or as {?}.
func (t Text) String() string {
	if len(t) == 1 && !t[0].Unknown {
		return t[0].Value
	}
	var b strings.Builder
	for _, part := range t {
		if part.Unknown {
			b.WriteString("{" + cmp.Or(part.Location, "?") + "}")
		} else {
			b.WriteString(part.Value)
		}
	}
	return b.String()
}

// Pattern returns the name by which the topics setting refers to t. It has * for each gap
// without a location, and is "" if no part of t is known.
func (t Text) Pattern() string {
	name := strings.ReplaceAll(t.String(), UnknownText().String(), "*")
	if strings.Trim(name, "*./:-_") == "" {
		return ""
	}
	return name
}

// SQL returns t as input for the SQL parser, which interprets format verbs itself.
func (t Text) SQL() []sqltext.Part {
	var out []sqltext.Part
	for _, part := range t {
		if last := len(out) - 1; part.Value != "" && last >= 0 && out[last].Known {
			out[last].Text += part.Value
		} else {
			out = append(out, sqltext.Part{Text: part.Value, Known: part.Value != ""})
		}
	}
	return out
}

// AddText appends t to list unless it is there already.
func AddText(list []Text, t Text) []Text {
	if slices.ContainsFunc(list, func(u Text) bool { return slices.Equal(t, u) }) {
		return list
	}
	return append(list, t)
}

package facts

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/deliverylint/deliverylint/internal/ir"
)

// An origin travels as text: letters for the set, references behind blanks,
// fields in braces. "M p1.ID c4:0{Status=C;ID=F}" is from the message, from the
// field ID of parameter 1 and from the first result of node 4.

// constPrefix introduces a URL-escaped constant.
const constPrefix = "k"

const sourceLetters = "MFSCXO"

// formatLineage returns the text encoding of o.
func formatLineage(o *ir.Lineage) string {
	if o.IsEmpty() {
		return ""
	}
	var b strings.Builder
	for i := range len(sourceLetters) {
		if o.Sources&(1<<i) != 0 {
			b.WriteByte(sourceLetters[i])
		}
	}
	for _, r := range o.Refs {
		b.WriteByte(' ')
		b.WriteByte(byte(r.Kind))
		b.WriteString(strconv.Itoa(r.Index))
		if r.Result != 0 {
			b.WriteString(":" + strconv.Itoa(r.Result))
		}
		if r.Field != "" {
			b.WriteString("." + r.Field)
		}
	}
	for _, c := range o.Consts {
		b.WriteString(" " + constPrefix + url.QueryEscape(c))
	}
	for i, f := range o.Fields {
		b.WriteByte("{;"[min(i, 1)])
		b.WriteString(f.Name)
		if f.At > 0 {
			b.WriteString("@" + strconv.Itoa(f.At))
		}
		b.WriteString("=" + formatLineage(f.Of))
	}
	if len(o.Fields) > 0 {
		b.WriteByte('}')
	}
	return b.String()
}

// parseLineage decodes the output of formatLineage, skipping malformed parts.
func parseLineage(s string) *ir.Lineage {
	if s == "" {
		return nil
	}
	head, fields, _ := strings.Cut(s, "{")
	out := &ir.Lineage{}
	for i, word := range strings.Split(head, " ") {
		if i == 0 {
			for _, c := range word {
				if at := strings.IndexRune(sourceLetters, c); at >= 0 {
					out.Sources |= 1 << at
				}
			}
		} else if c, ok := strings.CutPrefix(word, constPrefix); ok {
			if c, err := url.QueryUnescape(c); err == nil {
				out.Consts = append(out.Consts, c)
			}
		} else if r, ok := parseRef(word); ok {
			out.Refs = append(out.Refs, r)
		}
	}
	if fields = strings.TrimSuffix(fields, "}"); fields == "" {
		return out
	}
	for _, f := range strings.Split(fields, ";") {
		name, of, _ := strings.Cut(f, "=")
		name, place, _ := strings.Cut(name, "@")
		at, err := strconv.Atoi(place)
		if err != nil {
			at = 0
		}
		if x := parseLineage(of); x != nil {
			out.Fields = append(out.Fields, ir.FieldLineage{Name: name, Of: x, At: at})
		}
	}
	return out
}

func parseRef(word string) (ir.LineageRef, bool) {
	if word == "" {
		return ir.LineageRef{}, false
	}
	r := ir.LineageRef{Kind: ir.RefKind(word[0])}
	numbers, field, _ := strings.Cut(word[1:], ".")
	r.Field = field
	index, result, two := strings.Cut(numbers, ":")
	var err, err2 error
	r.Index, err = strconv.Atoi(index)
	if two {
		r.Result, err2 = strconv.Atoi(result)
	}
	return r, err == nil && err2 == nil && r.Index >= 0 && r.Result >= 0
}

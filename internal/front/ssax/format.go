package ssax

import (
	"regexp"
	"strconv"
	"strings"
)

// A Verb is a verb of a fmt format, the literal text before it and the index of its operand.
type Verb struct {
	Before, Text string
	Operand      int
}

// formatVerb matches a fmt verb with its flags, width and argument index.
var formatVerb = regexp.MustCompile(`%[-+# 0]*(?:\[\d+\])?\d*(?:\.\d+)?(?:\[\d+\])?[a-zA-Z%]`)

// SplitFormat returns the verbs of a format and the text after the last one.
func SplitFormat(format string) (verbs []Verb, rest string) {
	next, end := 0, 0
	for _, span := range formatVerb.FindAllStringIndex(format, -1) {
		verb := format[span[0]:span[1]]
		if verb == "%%" {
			continue
		}
		if _, index, ok := strings.Cut(verb, "["); ok {
			n, _ := strconv.Atoi(index[:strings.IndexByte(index, ']')])
			next = max(n-1, 0)
		}
		verbs = append(verbs, Verb{format[end:span[0]], verb, next})
		next, end = next+1, span[1]
	}
	return verbs, format[end:]
}

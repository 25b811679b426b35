package yamlfile

import (
	"bytes"
	"fmt"
	"regexp"
	"unicode/utf8"
)

// oddSpace matches a character that only looks like a space, in the indentation or around the colon
// of a key. Text that is pasted from a web page often has no-break spaces there.
var oddSpace = regexp.MustCompile(`(?m)^[ -]*[^\s#"']*?([\x{A0}\x{2000}-\x{200B}\x{202F}\x{3000}])`)

// OddSpaceHint returns a clause for the end of an error about text. It names the first odd
// space, which may be the invisible cause, and is "" if there is none.
func OddSpaceHint(text []byte) string {
	m := oddSpace.FindSubmatchIndex(text)
	if m == nil {
		return ""
	}
	space, _ := utf8.DecodeRune(text[m[2]:])
	line := bytes.Count(text[:m[2]], []byte("\n")) + 1
	return fmt.Sprintf("; line %d has the character %U, which YAML does not read as a space", line, space)
}

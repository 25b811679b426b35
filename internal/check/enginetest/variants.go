package enginetest

import "regexp"

var choice = regexp.MustCompile(`«([^»¦]*)¦([^»]*)»`)

// HitAndMiss expands a text with choices of the form «a¦b» to the text that takes the
// first of each, and the near miss that takes the second.
func HitAndMiss(text string) (hit, miss string) {
	return choice.ReplaceAllString(text, "$1"), choice.ReplaceAllString(text, "$2")
}

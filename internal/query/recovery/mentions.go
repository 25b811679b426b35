package recovery

import (
	"index/suffixarray"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/deliverylint/deliverylint/internal/base/memo"
	"github.com/deliverylint/deliverylint/internal/program/store"
)

// A mentionIndex finds the file that names a table in some role, such as the target of a
// delete. It reads each file once, however many tables are looked up.
type mentionIndex struct {
	files []store.File
	// parts holds the extracts of all files, one on a line. Those of files[i] end at ends[i].
	parts *suffixarray.Index
	ends  []int
	found memo.Map[string, string] // by pattern
}

func newMentionIndex(files []store.File, extract func(text string) []string) *mentionIndex {
	x := &mentionIndex{files: files}
	var parts []byte
	for _, f := range files {
		for _, part := range extract(f.Text) {
			parts = append(append(parts, part...), '\n')
		}
		x.ends = append(x.ends, len(parts))
	}
	x.parts = suffixarray.New(parts)
	return x
}

// find returns the base name of the first file that mentions t, or "".
func (x *mentionIndex) find(t Table) string {
	return memo.Get(&x.found, t.Pattern(), func(pattern string) string {
		// The pattern starts with a literal word, which the suffix array looks up.
		matches := x.parts.FindAllIndex(regexp.MustCompile(pattern), -1)
		if len(matches) == 0 || len(x.parts.Bytes()) == 0 {
			return ""
		}
		i, _ := slices.BinarySearch(x.ends, matches[0][0]+1)
		return filepath.Base(x.files[i].Path)
	})
}

package project

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestFileNamesKeepTheirSpelling looks for code that treats the file of a position as
// slash-separated. It would pass every other test on Linux, and fail on Windows.
func TestFileNamesKeepTheirSpelling(t *testing.T) {
	respells := regexp.MustCompile(`(\bpath\.(Base|Dir|Split)|filepath\.(To|From)Slash)\([\w.]*([Pp]os\.File|\.Filename)\)`)
	for pkg := range ownPackages(t) {
		names, _ := filepath.Glob(pkg + "/*.go")
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			if call := respells.Find(text); call != nil && !strings.HasSuffix(name, "_test.go") {
				t.Errorf("%s calls %s; use package filepath on the name as it is, and relpath to print it", name, call)
			}
		}
	}
}

// Package slowtest makes go test -short leave out the tests whose names say that they are slow.
package slowtest

import (
	"flag"
	"testing"
)

// pattern matches the tests that repeat an analysis, analyze fixed code, run go vet or compile
// the linter again. A rule whose fixes are to be tried anyway calls that test TestFixesSample.
const pattern = `^TestSlow|^TestFixes$`

// SkipIfShort adds the slow tests to the flag -skip if -short is set. Call it in TestMain.
func SkipIfShort() {
	flag.Parse()
	if !testing.Short() {
		return
	}
	skip := flag.Lookup("test.skip").Value
	all := pattern
	if given := skip.String(); given != "" {
		all += "|" + given
	}
	_ = skip.Set(all) // a string flag accepts any value
}

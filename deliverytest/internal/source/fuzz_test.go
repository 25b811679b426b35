package source

import (
	"strconv"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest/internal/fuzztest"
	"github.com/deliverylint/deliverylint/deliverytest/internal/sqlscan"
)

// FuzzAddFile checks that the index finds a statement by the text that a trace shows for it in
// either dialect, and that the index accepts any bytes as a Go file.
func FuzzAddFile(f *testing.F) {
	seeds := []string{"'a--b' /* c */\n\tFROM t -- d", "$$'$$ # it's", "const a = `SELECT 1`\n//line b.go:7\n\"UPDATE \\x"}
	fuzztest.Run(f, seeds, func(t *testing.T, text string) {
		sql := "SELECT 1 " + text
		x := &Index{lines: map[string]position{}}
		x.addFile("a.go", []byte("package a\n\nconst a = "+strconv.Quote(sql)))
		for _, tokens := range []sqlscan.Tokens{sqlscan.Postgres(sql).WithBodies(), sqlscan.MySQL(sql, sqlscan.BackslashEscapes)} {
			if got := x.Locate(tokens.OneLine()); got != "a.go:3" {
				t.Errorf("%q is located at %q", tokens.OneLine(), got)
			}
		}
		x.addFile("b.go", []byte(text))
	})
}

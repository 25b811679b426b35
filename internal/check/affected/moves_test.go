package affected

import (
	"go/token"
	"reflect"
	"testing"
)

func TestRenumber(t *testing.T) {
	outline := func(edited Digest, moved int) *Outline {
		return &Outline{Funcs: map[string]function{
			"edited":   {Digest: edited, Lines: span{"/a/store.go", 3, 9}},
			"moved":    {Digest: 1, Lines: span{"/a/store.go", moved, moved + 5}},
			"apart":    {Digest: 2, Lines: span{"/a/order.go", 20, 25}},
			"shifted":  {Digest: 3, Lines: span{"/a/main.go", moved, moved + 5}},
			"namesake": {Digest: 4, Lines: span{"/b/main.go", 20, 25}},
		}}
	}
	moves := newMoves(outline(5, 20), outline(6, 23))
	type result struct {
		Pos  *token.Position
		Text []string
	}
	at := func(file string, line int, text string) result {
		return result{&token.Position{Filename: file, Line: line}, []string{text}}
	}
	var lost result
	for _, c := range []struct{ old, want result }{
		{at("/a/store.go", 21, "after Commit (line 21)"), at("/a/store.go", 24, "after Commit (line 24)")},
		{at("/a/order.go", 21, "(line 21), (store.go:22)"), at("/a/order.go", 21, "(line 21), (store.go:25)")},
		{at("/b/main.go", 21, "(main.go:21)"), at("/b/main.go", 21, "(main.go:21)")},
		{at("/a/store.go", 21, "the deadline 21"), at("/a/store.go", 24, "the deadline 21")},
		{at("/a/store.go", 4, ""), lost},
		{at("/a/order.go", 21, "(store.go:4)"), lost},
		{at("/a/order.go", 21, "(main.go:21)"), lost}, // of which folder?
		{at("/a/store.go", 21, "(line 22)"), lost},    // of which file?
	} {
		text := c.old.Text[0]
		if ok := Renumber(moves, &c.old, c.old.Pos.Filename); ok != (c.want.Pos != nil) || ok && !reflect.DeepEqual(c.old, c.want) {
			t.Errorf("%q: got %v, %t, want %v", text, c.old, ok, c.want)
		}
	}
}

package ir

import (
	"slices"
	"testing"
)

func TestProgramKeepsBodiesInSourceOrder(t *testing.T) {
	p := NewProgram()
	p.Add(&Func{Symbol: "b.f", Package: "b"})
	p.Add(&Func{Symbol: "a.f", Package: "a", Pos: Position{Line: 9}, Blocks: make([]Block, 1)})
	p.Add(&Func{Symbol: "a.g", Package: "a", Pos: Position{Line: 2}})
	p.Add(&Func{Symbol: "a.f", Package: "a"})
	p.Sort()
	if want := []string{"a.g", "a.f", "b.f"}; !slices.Equal(p.Order, want) {
		t.Errorf("Order = %v, want %v", p.Order, want)
	}
	if len(p.Funcs["a.f"].Blocks) == 0 {
		t.Error("a function without a body replaced one with a body")
	}
}

func TestWithoutTypeArgs(t *testing.T) {
	if got, want := WithoutTypeArgs("(*p.Repo[map[string][]p.T]).Save[int]$1"), "(*p.Repo).Save$1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestUnwrap(t *testing.T) {
	field := &Value{Kind: ValueField, Owner: "p.Bus", Name: "handlers"}
	cell := &Value{Kind: ValueCell, Of: []*Value{{Kind: ValueField, Name: "[]", Of: []*Value{field}}}}
	if v := cell.Unwrap(); v.LocationKey("") != "p.Bus.handlers" {
		t.Errorf("Unwrap() = %+v, want the field", v)
	}
	if v := (*Value)(nil).Unwrap(); v != nil {
		t.Errorf("Unwrap of nil = %+v, want nil", v)
	}
}

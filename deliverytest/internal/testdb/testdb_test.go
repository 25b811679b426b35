package testdb

import (
	"errors"
	"slices"
	"testing"
)

func TestRegistry(t *testing.T) {
	errBusy := errors.New("the database is in use")
	r, err := NewRegistry(func(string) error { return errBusy })
	if err != nil {
		t.Fatal(err)
	}
	first, second := r.NewName(), r.NewName()
	if first == second || PrefixOf(first) != r.Prefix {
		t.Errorf("the names are %s and %s, and the prefix of the first is %q", first, second, PrefixOf(first))
	}
	for _, name := range []string{"deliverytest_mine", r.Prefix + "_mine", "my_" + first} {
		if PrefixOf(name) != "" {
			t.Errorf("%s counts as a generated name, so a test could drop a user's database", name)
		}
	}
	r.DropLater(first)
	if err := r.Wait(); !errors.Is(err, errBusy) {
		t.Errorf("Wait returns %v, want the error of the drop", err)
	}
}

func TestPool(t *testing.T) {
	var p Pool[int]
	a, b := new(int), new(int)
	if !p.Put(a) || !p.Put(b) || p.Take() != a {
		t.Error("the pool does not return its oldest database")
	}
	if left := p.Close(); !slices.Equal(left, []*int{b}) || p.Put(a) || p.Take() != nil {
		t.Errorf("Close returns %v, or the closed pool keeps a database", left)
	}
}

func TestSessions(t *testing.T) {
	var set Sessions[string]
	set.Add("a")
	set.Add("b")
	before := set.All()
	set.Remove("a")
	is := func(name string) func(string) bool { return func(s string) bool { return s == name } }
	if !slices.Equal(before, []string{"a", "b"}) || set.Any(is("a")) || !set.Any(is("b")) {
		t.Errorf("the set was %q, and is %q after removing a", before, set.All())
	}
}

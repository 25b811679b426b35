package outcome

import "testing"

func TestDirectory(t *testing.T) {
	d := newDirectory()
	for range 2 {
		// These names include 0, all collide at the end of the table, and make it grow.
		name := func(i int) hash { return hash(i<<20 - min(i, 1)) }
		const count = 300
		for i := range count {
			if d.has(name(i)) {
				t.Fatalf("name %d is there before it is added", i)
			}
			if got := d.add(name(i)); got != i+1 {
				t.Fatalf("add(name %d) = %d, want %d", i, got, i+1)
			}
		}
		for i := range count {
			if found, added := d.find(name(i)), d.add(name(i)); found != i+1 || added != i+1 {
				t.Fatalf("name %d: find = %d, add = %d, want %d", i, found, added, i+1)
			}
		}
		d.reset()
	}
}

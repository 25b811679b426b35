package outcome

// A directory numbers names in the order in which they are added. Slot 0 stands for none.
//
// A run looks one up for nearly every operand. The names are hashes already, so a table that
// they index directly is several times faster than a map.
type directory struct {
	names []hash
	// table holds the slots, with linear probing. Its length is a power of two.
	table []int32
}

func newDirectory() directory { return directory{names: []hash{0}, table: make([]int32, 256)} }

func (d *directory) reset() {
	clear(d.table)
	d.names = d.names[:1]
}

// entry returns the element of the table that holds the slot of name, or is to hold it.
func (d *directory) entry(name hash) *int32 {
	for i := uint(name); ; i++ {
		if e := &d.table[i&uint(len(d.table)-1)]; *e == 0 || d.names[*e] == name {
			return e
		}
	}
}

// find returns the slot of name, or 0.
func (d *directory) find(name hash) int { return int(*d.entry(name)) }

func (d *directory) has(name hash) bool { return d.find(name) != 0 }

// add returns the slot of name, which it assigns if there is none.
func (d *directory) add(name hash) int {
	e := d.entry(name)
	if *e != 0 {
		return int(*e)
	}
	slot := len(d.names)
	*e, d.names = int32(slot), append(d.names, name)
	if 4*len(d.names) > len(d.table) { // most lookups fail, which is fast only in a sparse table
		d.table = make([]int32, 2*len(d.table))
		for i, name := range d.names[1:] {
			*d.entry(name) = int32(i + 1)
		}
	}
	return slot
}

package ir

// KeyedOp is what is done to a key.
type KeyedOp byte

// The operations.
const (
	Recalls   KeyedOp = 'r' // looks it up
	Remembers KeyedOp = 'w' // sets it
	Claims    KeyedOp = 'c' // sets it unless it is set, and tells
	Forgets   KeyedOp = 'd' // deletes it
	Scripts   KeyedOp = 's' // may do any of these
)

// Keyed is what a call does to a key of a store that is not the database: a map, a
// cache, Redis.
type Keyed struct {
	Op KeyedOp
	// Store names it: the field or variable of a map, or else the library.
	Store string
	// Memory: it is gone when the process ends.
	Memory bool
	// Key is what the key is made from.
	Key *Lineage
}

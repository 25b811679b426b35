package ir

// Side names the branch that is taken when what was asked for is there.
type Side byte

// The sides: Succs[0] or Succs[1] of the block, or either, since a comparison may
// mean both.
const (
	SideTrue Side = 1 + iota
	SideFalse
	SideEither
)

// Fork is what a branch depends on.
type Fork struct {
	From *Lineage
	// Found is the branch that is taken when something was there.
	Found Side
	// Looked: the answer is one of a look into a map, or of a call whose body was not
	// read. Of a call through an interface Call is one more than its node: what it runs
	// may be known.
	Looked bool
	Call   int
	// Ordered: it asks which of two times is later.
	Ordered bool
	// Topic: it asks for the topic of a delivery.
	Topic bool
	// Op is the operator of a comparison, Consts the constant compared with.
	Op     string
	Consts []string
	Pos    Position
}

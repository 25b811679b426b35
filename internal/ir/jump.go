package ir

// A Jump says how the body of a range over a function has ended. In SSA that body is a closure, which
// stores the number of its jump before it returns. After the iterator, the loop's function tests the number:
//
//	for x := range seq {        seq(func(x T) bool {
//		if bad(x) { return }        if bad(x) { jump = 1; return false }
//		use(x)                      use(x); jump = 0; return true
//	}                           })
//	                            if jump == 1 { return }
//
// Each break, goto or return statement has a value of its own, above [NextRound].
type Jump int

// The jumps that are not those of a statement. Lowering relies on their order, which is that of SSA's numbers.
const (
	NoJump     Jump = iota // the node or branch is no part of such a loop
	Unfinished             // the body has panicked
	NextRound              // it has reached its end or a continue statement, or has not run
)

// Jump returns how the return node n ends the body of a range over a function.
func (n *Node) Jump() Jump { return n.details().Jump }

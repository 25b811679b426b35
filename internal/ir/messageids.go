package ir

// A MessageID says where a function gets the ID by which a broker drops the copies of a message. It describes
// the messages and options that one call is given, or that the function returns. If it names no source
// and is not open, they have no ID.
type MessageID struct {
	// Node is the ID of the call, or [OfResults].
	Node int
	// Values holds the IDs that the function sets itself.
	Values []IDValue
	// Helpers lists the calls whose results may have an ID.
	Helpers []int
	// FromCaller reports whether a parameter may have one.
	FromCaller bool
	// IsOpen reports whether other code may set or remove one.
	IsOpen bool
}

// An IDValue is a value that a function uses as the ID of a message.
type IDValue struct {
	Of *Lineage
	// IsGenerated reports whether it is sure to contain a random value or the time. Its lineage only says what it may contain.
	IsGenerated bool
}

// OfResults is the [MessageID.Node] that stands for the results of a function.
const OfResults = -1

// MessageIDAt returns the [MessageID] of f for a node, or nil if that has no value of a type that can hold an ID.
func (f *Func) MessageIDAt(node int) *MessageID {
	for i := range f.MessageIDs {
		if f.MessageIDs[i].Node == node {
			return &f.MessageIDs[i]
		}
	}
	return nil
}

package ssax

// Deliveries change their type on the way: a client turns what a library gives it
// into messages of its own and hands these on through a channel, a consumer wraps
// each in a task for its workers. What is taken from a channel of such a type is a
// delivery, like what the library gives. It is told by the type, so that who makes
// the channel, and where it is kept, need not be known.

// Carrier is what is known of such a type: the broker of what it is made from, and the
// functions that send it.
type Carrier struct {
	Broker  string
	Feeders []string
}

package op

// This file supports the scenarios in which a broker's topics have many partitions.

// A Placement says in which partition of its topic a producer has put a message.
type Placement struct {
	// Topic is the message's topic.
	Topic string
	// Key is the message's key. It may be empty.
	Key string
	// Partition is the number of the partition that the producer has chosen.
	Partition int
}

// StaysInOrderWith reports whether a consumer is sure to get two messages in the order in which they
// were published. They must be in one partition, and not by chance: a sticky partitioner puts
// messages without a key into a random partition for a while. Only partition 0 can be a fixed choice
// for such messages, as in a topic with one partition.
func (a Placement) StaysInOrderWith(b Placement) bool {
	hasKeys := a.Key != "" && b.Key != ""
	return a.Topic == b.Topic && a.Partition == b.Partition && (hasKeys || a.Partition == 0)
}

// A Partitioner is a broker's [Server] whose topics can have several partitions, as Kafka's can.
type Partitioner interface {
	// Spread gives each of the topics n partitions, unless the service creates that topic with one
	// partition. The engine calls Spread before any client connects.
	Spread(topics []string, n int)

	// Withhold says whether the messages that are published from now on are kept from the consumers.
	// A withheld message is delivered before any later message that must stay behind it; see
	// [Placement.StaysInOrderWith].
	Withhold(isOn bool)

	// Release delivers all withheld messages.
	Release() error
}

package simulation

// A Client models a client: how it forms sequences, and what its errors tell the relay.
type Client struct {
	Name string

	mayIgnore   bool // a working broker may leave a message unanswered
	oneSequence bool // all messages of a route, or of its only exchange, keep their order
	rejects     bool // it recognizes a forbidden topic
	answers     bool // it recognizes an error as the broker's
	seesOutage  bool // it recognizes a failed connection
	pings       bool // after a silence, it finds out whether the broker is up
}

var (
	jetStream = Client{Name: "JetStream", mayIgnore: true, oneSequence: true, rejects: true, answers: true, seesOutage: true, pings: true}
	keyed     = Client{Name: "Kafka, SQS", answers: true, seesOutage: true}
)

// Clients returns a model of each kind of client.
func Clients() []Client {
	return []Client{
		jetStream,
		keyed,
		{Name: "AMQP", oneSequence: true, rejects: true, answers: true, seesOutage: true},
		{Name: "Redis, AMQP with several exchanges", rejects: true, answers: true, seesOutage: true},
		{Name: "asynq, core NATS", oneSequence: true, seesOutage: true},
		{Name: "own publisher of events", mayIgnore: true, oneSequence: true},
		{Name: "own publisher with topics, Watermill", mayIgnore: true},
	}
}

// adapt returns m as c would store it and fail on it.
func (c Client) adapt(m message) message {
	if c.oneSequence {
		m.sequence = ""
	}
	if m.nature == forbidden && !c.rejects || m.nature == unanswered && !c.mayIgnore {
		m.nature = poisonous
	}
	return m
}

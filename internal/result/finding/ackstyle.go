package finding

// An AckStyle is a way to acknowledge messages that needs a repair of its own.
type AckStyle string

// The styles. Any other way, or an unknown one, is "".
const (
	AckByAMQP      AckStyle = "amqp"      // Ack or Reject
	AckByJetStream AckStyle = "jetstream" // Ack or Nak
	AckByOffset    AckStyle = "offset"    // a Kafka commit
	AckByResult    AckStyle = "result"    // the handler returns nil, and an error brings the message back
	AckByResponse  AckStyle = "response"  // a webhook answers with a 2xx status
	AckByList      AckStyle = "list"      // the message is removed from a Redis list
)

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
	AckByRightPop  AckStyle = "right-pop" // the message is removed from the right end of a Redis list
	AckByLeftPop   AckStyle = "left-pop"  // or from its left end
)

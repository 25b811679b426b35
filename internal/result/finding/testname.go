package finding

// A TestName names the example of a test, as in "deliverylint help test outbox".
type TestName string

// The examples. A finding whose fault the library deliverytest cannot cause has "".
const (
	OutboxTest          TestName = "outbox"
	JobTest             TestName = "job"
	RelayTest           TestName = "relay"
	ConfirmationTest    TestName = "confirmation"
	AcknowledgementTest TestName = "acknowledgement"
	DuplicateTest       TestName = "duplicate"
	OrderTest           TestName = "order"
)

// Command returns the command that prints the example.
func (n TestName) Command() string { return "deliverylint help test " + string(n) }

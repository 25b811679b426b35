package event

// Envelope has no declared ID.
type Envelope struct {
	EventID, ID string
	Amount      int
}

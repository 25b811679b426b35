package event

// Credited has no declared ID.
type Credited struct {
	EventID, ID string
	Amount      int
}

package verdict

// A Triage says what an unknown site needs.
type Triage uint8

// The triages.
const (
	Decided  Triage = iota // the site is safe or unsafe
	Question               // the user can decide it
	Unread                 // the analysis failed to read the code
	Assumed                // it is assumed to be harmless, which does not make it safe
)

func (t Triage) String() string { return [...]string{"", "question", "unread", "assumed"}[t] }

package ir

import "slices"

// What acks a delivery, and what becomes of one whose handler failed, beyond the
// words of the catalog's entries.
const (
	AckReturn   = "return"   // a nil error, or returning at all
	AckExplicit = "explicit" // a call for each delivery
	AckAuto     = "auto"     // the library, before or whatever the handler does
	AckOffset   = "offset"   // an offset, which covers all earlier deliveries
	AckResponse = "response" // a 2xx answer
	AckNone     = "none"     // nothing: no position is kept

	Redeliver = "redeliver"
	Drop      = "drop"
	Skip      = "skip"
)

// Setting is a piece of a consumer's configuration as the code gives it: a field
// of a struct (Offsets.AutoCommit.Enable), a key of a map, an option (ManualAck),
// an argument by its index.
type Setting struct {
	// Value is the constant, "?" if it is none.
	Name, Value string
}

// Unset is the name of the setting that says that not all of the configuration
// is known: what is absent may be set elsewhere.
const Unset = "?"

// SettingOf is the value of a setting; known says that it is given, or that it
// is certain that it isn't.
func (n *Node) SettingOf(name string) (value string, known bool) {
	for _, s := range n.Settings {
		if s.Name == name {
			return s.Value, s.Value != "?"
		}
	}
	return "", n.Complete()
}

// Has reports whether a setting is given.
func (n *Node) Has(name string) bool {
	return slices.ContainsFunc(n.Settings, func(s Setting) bool { return s.Name == name })
}

// Complete: nothing of the configuration is hidden.
func (n *Node) Complete() bool { return !n.Has(Unset) }

// Kept is a value that a function stores in a field or variable.
type Kept struct {
	Func  string
	Value *Value
}

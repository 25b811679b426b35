package ir

import "slices"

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

package ir

import (
	"cmp"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/know/catalog"
)

// The ways in which a message is acknowledged, and the fates of a message whose
// handler fails.
const (
	AckReturn   = "return"   // by returning from the handler without an error
	AckExplicit = "explicit" // by a call for each message
	AckAuto     = "auto"     // by the library, regardless of the handler's result
	AckOffset   = "offset"   // by committing an offset, which covers all earlier messages
	AckResponse = "response" // by a 2xx response
	AckNone     = "none"     // never; the broker keeps no position

	Redeliver = "redeliver"
	Drop      = "drop"
	Skip      = "skip"
)

// Setting is a consumer option as written in the source: a struct field
// (Offsets.AutoCommit.Enable), a map key, a functional option (ManualAck) or a
// positional argument (#2).
type Setting struct {
	// Name identifies the option. Value is its constant value, or "?" if it is not
	// constant.
	Name, Value string
}

// UnknownSettings is the name of a pseudo-setting that marks the configuration as
// incomplete: an absent option may be set elsewhere.
const UnknownSettings = "?"

// SettingOf returns the value of the named option. The result is known if the
// option is set to a constant or is certainly absent.
func (n *Node) SettingOf(name string) (value string, known bool) {
	for _, s := range n.Settings() {
		if s.Name == name {
			return s.Value, s.Value != "?"
		}
	}
	return "", n.SettingsComplete()
}

// HasSetting reports whether the call sets the named option.
func (n *Node) HasSetting(name string) bool {
	return slices.ContainsFunc(n.Settings(), func(s Setting) bool { return s.Name == name })
}

// SettingsComplete reports whether all options of the call are visible.
func (n *Node) SettingsComplete() bool { return !n.HasSetting(UnknownSettings) }

// Mode returns the catalog mode that the options of the call select, or the zero Mode.
func (n *Node) Mode() catalog.Mode {
	if n == nil || n.Entry == nil {
		return catalog.Mode{}
	}
	for _, m := range n.Entry.Modes {
		if !slices.ContainsFunc(m.When, func(c catalog.Condition) bool { return !n.satisfies(c) }) {
			return m
		}
	}
	return catalog.Mode{}
}

func (n *Node) satisfies(c catalog.Condition) bool {
	switch c.Test {
	case catalog.OptionSet:
		return n.HasSetting(c.Option)
	case catalog.OptionAbsent:
		return n.SettingsComplete() && !n.HasSetting(c.Option)
	}
	value, known := n.SettingOf(c.Option)
	return known && slices.ContainsFunc(strings.Split(c.Value, "|"), func(v string) bool { return strings.EqualFold(value, v) })
}

// SpecializeEntry replaces n.Entry if the mode of the call changes its kind or confirmation.
func (n *Node) SpecializeEntry() {
	if m := n.Mode(); m.Kind != "" || m.Confirm != "" {
		e := *n.Entry
		e.Kind, e.Confirm, e.OnError = cmp.Or(m.Kind, e.Kind), cmp.Or(m.Confirm, e.Confirm), cmp.Or(m.OnError, e.OnError)
		n.Entry = &e
	}
}

// StoredRef is a value that a function stores in a field or variable.
type StoredRef struct {
	Func  string
	Value *Value
}

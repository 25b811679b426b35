package finding

import (
	"slices"
	"strconv"
	"strings"
)

// A FixRoute leads to the fix of a finding that lacks only prerequisites.
type FixRoute struct {
	Needs []Prerequisite
}

// NeedsChange reports whether the user must edit code on the way to the fix.
func (r *FixRoute) NeedsChange() bool {
	return slices.ContainsFunc(r.Needs, func(need Prerequisite) bool { return need.Change != "" })
}

// A FixSetting is the one line of settings that a finding lacks for its fix.
type FixSetting struct {
	// Condition is the clause that must be true for Text to be right, and Risk says what happens otherwise.
	Condition, Risk string
	// Text is the line to add to the settings in File.
	Text, File string
}

// A FixHint lists the scaffolds and settings that would give a finding a fix, as a trial run has shown.
type FixHint struct {
	Steps []PlanStep
	// SettingsFile is the file that the steps call .deliverylint.yml. It need not exist yet.
	SettingsFile string
}

// A Fact is something that a fix needs to know and only the user can declare.
type Fact struct {
	// What is a noun phrase, such as "the field of Paid that is unique to each message".
	What string
	// Condition is the clause that makes the proposed value true.
	Condition string
	// Section and Key locate its entry in the settings. Value has placeholders such as <field>.
	Section, Key, Value string
	// Candidates are the names or values in the code that may fill them, best first.
	Candidates []string
	// Caveat is a sentence about how to choose.
	Caveat string
	// Cost is a lower-case clause that says what a wrong answer would do.
	Cost string
}

// Entry returns the key and the value as they stand in the section.
func (f *Fact) Entry() string {
	if strings.ContainsAny(f.Key, "*{") {
		return strconv.Quote(f.Key) + ": " + f.Value
	}
	return f.Key + ": " + f.Value
}

// Next returns the clause that asks for the fact.
func (f *Fact) Next() string {
	text := "declare " + f.What + " in .deliverylint.yml: `" + f.Section + ": {" + f.Entry() + "}`"
	if len(f.Candidates) > 0 {
		text += " (candidates: " + strings.Join(f.Candidates, ", ") + ")"
	}
	if f.Cost != "" {
		text += "; " + f.Cost
	}
	return text
}

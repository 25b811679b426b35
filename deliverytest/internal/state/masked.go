package state

import "github.com/deliverylint/deliverylint/deliverytest/internal/words"

// This file finds the bodies that a golden file replaces by a placeholder, so that recording can
// warn of them. Nothing here decides whether two states differ.

// Masked returns the sorted names of the fields in the final state snap, such as
// "publish:orders.body", that seem to hold a body of which a placeholder replaces at least half. No
// comparison sees a change inside such a body.
func (rec Recorder) Masked(snap Snapshot) []string {
	// A generated text counts as a body from shortestBody bytes on if its field is named like a
	// body, and from longestToken bytes on under any name.
	const shortestBody, longestToken = 12, 130
	fields := map[string]bool{}
	for _, r := range rec.split(snap.unfolded().Without(rec.Ignored)) {
		for name, parts := range r.parts {
			masked, all := 0, 0
			for _, p := range parts {
				all += len(p.text)
				if p.kind == generated && !isUUID(p.text) {
					masked += len(p.text)
				}
			}
			isBody := masked >= longestToken || words.Payload.MatchString(name) && (masked >= shortestBody || IsSent(r.Source))
			if isBody && 2*masked >= all && parts[0].text != base64Label {
				fields[r.Source+"."+name] = true
			}
		}
	}
	return sortedKeys(fields)
}

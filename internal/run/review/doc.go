// Package review turns the sites that the code cannot decide into questions, and applies
// the stored answers to a run.
//
// [Run.Apply] is part of every run. It turns a site that was answered "bug" into a finding
// and one that was answered "fine" into a safe site, and suppresses one that was accepted. It
// sorts the remaining unknown sites into questions, unread code and assumptions.
// [Run.Questions] groups the findings and open sites
// by the decision that settles them, and collects the evidence for each group.
// [Record] computes the edits that store new answers.
//
// The package works on verdicts, reason codes and call positions. It repeats no part of
// a rule, calls no model and uses no network.
package review

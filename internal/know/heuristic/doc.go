// Package heuristic holds the rules by which the analysis infers meaning from
// names that users choose.
//
// The rules form one table, split by topic over the table_*.go files. A [Rule]
// normalizes a name and compares it with lists of words. [Rule.Find] returns a
// [Match] that holds the name and the word, so that a verdict can show why a name
// influenced it:
//
//	heuristic.AuxiliaryTable.Find("delivery_logs") // "delivery_logs" matches "log"
//
// To add a rule, declare it with define and give it examples and counterexamples.
// The tests check those for every rule. The fixed names of a library's API are not
// heuristics; they belong in the catalog.
//
// # Soundness
//
// A name proves nothing about behavior, and rules err in both directions. Rules
// about user identifiers match whole words; substring patterns are for import
// paths and other names that have no word boundaries. A client that
// suppresses a finding because of a match should report the site as unknown, not
// safe, and pass the match on as the reason. Only the name of data or of unread code may
// suppress one; TestSlowRenaming in package analyzers checks that.
package heuristic

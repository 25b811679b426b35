// Package facts answers the questions of fixers from the analysis and the schema.
//
// An answer that permits an edit needs evidence. What the analysis does not know is reported as
// unknown, and the fixer then declines.
package facts

// Package origin traces values in the syntax of a module, without the analysis.
//
// [OriginOf] says what a value must be, and [Sources] what it may be. Both read one index of the
// module's assignments, calls and uses.
package origin

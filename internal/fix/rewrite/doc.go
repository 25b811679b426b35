// Package rewrite holds the transformations that fixers are made of.
//
// Each rewrite checks its own preconditions with package facts, and says which one fails.
package rewrite

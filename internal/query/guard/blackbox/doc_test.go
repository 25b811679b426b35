// Package blackbox tests package guard on analyzed programs. Beside that package's internal
// tests, these would make go test compile every later stage again.
package blackbox

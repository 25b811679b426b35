//go:build broken

package broken

var _ = undefined

//go:build plan9

package wallets

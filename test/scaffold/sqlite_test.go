//go:build !lint

package scaffold_test

// make lint leaves this file out, because staticcheck takes a minute to read the driver.
import _ "modernc.org/sqlite"

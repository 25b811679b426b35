// Package envvar reads the values of environment variables.
package envvar

import "strings"

// Get returns the last value of a variable in environ.
func Get(environ []string, name string) string {
	for i := len(environ) - 1; i >= 0; i-- {
		if value, ok := strings.CutPrefix(environ[i], name+"="); ok {
			return value
		}
	}
	return ""
}

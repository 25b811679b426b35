package shares

import "strings"

// FlagValues returns the values that a driver's arguments give to a flag, as -name value
// or -name=value, with one or two dashes. A driver's other flags are unknown, so package
// flag cannot parse the arguments.
func FlagValues(args []string, name string) []string {
	var values []string
	for i, arg := range args {
		flag, value, hasValue := strings.Cut(arg, "=")
		switch {
		case flag != "-"+name && flag != "--"+name:
		case hasValue:
			values = append(values, value)
		case i+1 < len(args):
			values = append(values, args[i+1])
		}
	}
	return values
}

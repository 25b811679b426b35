package callgraph

import "golang.org/x/tools/go/ssa"

type funcArgument struct {
	param int
	value ssa.Value
}

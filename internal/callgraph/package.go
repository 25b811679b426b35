package callgraph

import "golang.org/x/tools/go/ssa"

type givenFunc struct {
	param int
	value ssa.Value
}

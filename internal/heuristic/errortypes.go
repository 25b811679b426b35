package heuristic

import (
	"go/types"
	"strings"
)

func NamesError(n *types.Named) bool {
	name := n.Obj().Name()
	return strings.HasSuffix(name, "Error") || strings.HasSuffix(name, "Err")
}

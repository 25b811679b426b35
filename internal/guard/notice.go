package guard

import (
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/heuristic"
	"github.com/deliverylint/deliverylint/internal/paths"
)

// Notice: by a name on the way down from the place the calls tell people something:
// a notification, a message to a user or to a chat.
func Notice(w paths.Witness) bool {
	for i, l := range w.Path[w.Depth():] {
		if i > 0 && slices.Contains(heuristic.NoticePackages(), lastElement(l.Func.Package)) {
			return true
		}
		names := []string{lastElement(l.Node.Text)}
		for _, a := range l.Node.Args {
			names = append(names, a.Type)
		}
		if slices.ContainsFunc(names, heuristic.IsNotice) {
			return true
		}
	}
	return false
}

func lastElement(name string) string {
	return name[strings.LastIndexAny(name, "./")+1:]
}

package edit

import (
	"fmt"
	"go/token"
	"path/filepath"
)

// Place describes a position within a sentence.
func Place(pos token.Position) string {
	return fmt.Sprintf("%s:%d", filepath.Base(pos.Filename), pos.Line)
}

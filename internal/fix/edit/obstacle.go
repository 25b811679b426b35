package edit

import (
	"fmt"
	"go/token"
	"path/filepath"

	"github.com/deliverylint/deliverylint/internal/result/finding"
)

// An Obstacle is an error that says why there is no edit, and what the user can do about it.
type Obstacle finding.NoFix

func (o *Obstacle) Error() string { return o.Reason }

// Decline returns an [Obstacle]. next may be "".
func Decline(reason, next string) error { return &Obstacle{Reason: reason, Next: next} }

// Place describes a position within a sentence.
func Place(pos token.Position) string {
	return fmt.Sprintf("%s:%d", filepath.Base(pos.Filename), pos.Line)
}

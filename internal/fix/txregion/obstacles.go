package txregion

import (
	"go/ast"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/internal/fix/edit"
)

// An Obstacle is code that prevents the rewrite.
type Obstacle struct {
	// Subject names the code, and Problem completes the sentence.
	Subject, Problem string
	// NeedsCommit reports whether the code would be no obstacle after the commit.
	NeedsCommit bool
}

// Obstacles is the error for a region that cannot be rewritten. It lists them in execution order.
type Obstacles []Obstacle

// enoughObstacles is the number of obstacles after which a walk stops, if they rule out an edit.
const enoughObstacles = 4

func (list Obstacles) isHopeless() bool {
	return len(list) >= enoughObstacles && list[:enoughObstacles].isLasting()
}

func (list Obstacles) isLasting() bool { return slices.ContainsFunc(list, Obstacle.isLasting) }

// isLasting reports whether moving some code would not clear o.
func (o Obstacle) isLasting() bool { return !o.NeedsCommit }

// Error names one obstacle: the first that would last, if there is one.
func (list Obstacles) Error() string {
	o := list[max(slices.IndexFunc(list, Obstacle.isLasting), 0)]
	return o.Subject + " " + o.Problem
}

const (
	early    = "would run before the change is committed"
	notifies = "would notify another goroutine before the commit"
)

// fail records that the node prevents the rewrite. The problem completes a sentence. Only the
// first problem of a node is kept, since the others tend to follow from it.
func (f *frame) fail(n ast.Node, problem string) { f.obstacles = f.obstacles.with(f.label(n), problem) }

// with returns list with an obstacle, unless it has one for the subject.
func (list Obstacles) with(subject, problem string) Obstacles {
	if slices.ContainsFunc(list, func(o Obstacle) bool { return o.Subject == subject }) {
		return list
	}
	return append(list, Obstacle{Subject: subject, Problem: problem, NeedsCommit: strings.HasSuffix(problem, early) || problem == notifies})
}

// label returns the name and position of n.
func (f *frame) label(n ast.Node) string {
	subject := "the statement"
	switch n := n.(type) {
	case *ast.CallExpr:
		subject = edit.ShortName(n.Fun)
	case *ast.ForStmt, *ast.RangeStmt:
		subject = "the loop"
	case *ast.DeferStmt:
		subject = "the defer statement"
	case ast.Expr:
		subject = edit.ShortName(n)
	}
	return subject + " (" + f.place(n) + ")"
}

// place returns the file name and line of n.
func (f *frame) place(n ast.Node) string { return edit.Place(f.Fset.Position(n.Pos())) }

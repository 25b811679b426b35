package store

import (
	"path/filepath"
	"slices"
	"strings"
)

// queues are what the working trees say of AMQP queues.
type queues struct {
	// declared: the modules declare some themselves.
	declared bool
	// keep: somewhere it is said where a queue puts what was rejected.
	keep bool
}

// LosesRejected reports whether a delivery is gone that is rejected and not requeued: the
// modules declare their queues, and nothing in their working trees, no code and no file of
// settings, names a dead letter exchange.
func (p *Model) LosesRejected() bool {
	q := p.queues()
	return q.declared && !q.keep
}

func (p *Model) readQueues() queues {
	var q queues
	read := func(text string) {
		q.declared = q.declared || strings.Contains(text, ".QueueDeclare(")
		q.keep = q.keep || strings.Contains(strings.ToLower(text), "dead-letter-exchange")
	}
	for _, dir := range p.moduleDirs() {
		cut := readTree(dir, func(name string) bool { return filepath.Ext(name) == ".go" && !strings.HasSuffix(name, "_test.go") }, read)
		q.keep = q.keep || cut
	}
	if !q.declared || q.keep {
		return q
	}
	for _, root := range p.moduleRoots() {
		readTree(root, setsUp, read)
	}
	return q
}

// setsUp: by its name, a file may set up a broker.
func setsUp(name string) bool {
	return slices.Contains([]string{".json", ".yaml", ".yml", ".tf", ".hcl", ".sh", ".conf", ".toml", ".ini", ".env", ".tpl", ".py", ".ts", ".js"}, strings.ToLower(filepath.Ext(name)))
}

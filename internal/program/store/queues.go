package store

import (
	"path/filepath"
	"strings"
)

// queueConfig summarizes the AMQP queue declarations in the source tree.
type queueConfig struct {
	// declared reports whether the modules declare queues themselves.
	declared bool
	// deadLetters reports whether a dead letter exchange may be configured.
	deadLetters bool
}

// LosesRejected reports whether an AMQP delivery that is rejected without
// requeueing is lost: the modules declare their queues, and no source or
// configuration file names a dead letter exchange.
func (m *Model) LosesRejected() bool {
	q := m.queues()
	return q.declared && !q.deadLetters
}

// NamesDeadLetterExchange reports whether a source or configuration file may name a dead letter exchange.
func (m *Model) NamesDeadLetterExchange() bool { return m.libraryQueues().deadLetters }

// declaresQueue reports whether a Go file declares a queue. A consumer of go-rabbitmq does so unless it is told not to.
func declaresQueue(text string) bool {
	has := func(part string) bool { return strings.Contains(text, part) }
	startsConsumer := has(`"github.com/wagslane/go-rabbitmq"`) && (has(".NewConsumer(") || has(".StartConsuming("))
	return has(".QueueDeclare(") || startsConsumer && !has("QueueNoDeclare") && !has("QueuePassive")
}

// readQueues reads the source tree. declared reports whether a queue is known to be declared.
func (m *Model) readQueues(declared bool) queueConfig {
	q := queueConfig{declared: declared}
	read := func(text string) {
		q.declared = q.declared || declaresQueue(text)
		q.deadLetters = q.deadLetters || strings.Contains(strings.ToLower(text), "dead-letter-exchange")
	}
	for _, dir := range m.moduleDirs() {
		cut := m.readTree(dir, []string{"*.go"}, read)
		q.deadLetters = q.deadLetters || cut
	}
	if !q.declared || q.deadLetters {
		return q
	}
	roots := m.workTrees()
	if dirs := m.moduleDirs(); len(dirs) == 1 && filepath.Base(dirs[0]) == "testdata" {
		roots = dirs // the enclosing repository does not deploy its test data
	}
	for _, root := range roots {
		m.readTree(root, brokerConfigFiles, read)
	}
	return q
}

// brokerConfigFiles match the files that may configure a broker.
var brokerConfigFiles = []string{"*.json", "*.yaml", "*.yml", "*.tf", "*.hcl", "*.sh", "*.conf", "*.toml", "*.ini", "*.env", "*.tpl", "*.py", "*.ts", "*.js"}

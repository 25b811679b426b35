// Package broker provides a reader to a dependency injection container.
package broker

import "github.com/segmentio/kafka-go"

// NewReader returns a reader whose ReadMessage commits.
func NewReader() *kafka.Reader { return kafka.NewReader(kafka.ReaderConfig{GroupID: "stamps"}) }

package shop

import (
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/natstest"
)

// TestReadme appends the test of README.md.

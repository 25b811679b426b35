package wallets

import (
	"database/sql"
	"testing"

	"github.com/deliverylint/deliverylint/deliverytest"
	"github.com/deliverylint/deliverylint/deliverytest/kafkatest"
)

// TestGuide appends the code of docs/testing/writing-a-test.md.

package outbox

import (
	"time"
)

// The settings of the relay. This file is yours: deliverylint never replaces it.
const (
	firstBackoff = time.Second            // pause after a message's first failure; it doubles with each
	maxBackoff   = 10 * time.Second       // longest pause between two attempts
	parkAfter    = 3 * time.Minute        // how long a message may fail while the broker accepts others
	timeout      = 10 * time.Second       // for the confirmation of one message
	poll         = 250 * time.Millisecond // pause when there is nothing to send
	keep         = 24 * time.Hour         // how long a sent row is kept
	batchSize    = 1000                   // rows that are read at a time
	workers      = 64                     // messages that are sent concurrently
)

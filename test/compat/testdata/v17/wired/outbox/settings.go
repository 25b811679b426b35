package outbox

import (
	"time"
)

// The settings of the relay. This file is yours: deliverylint only adds new settings to it.
const (
	firstBackoff = time.Second            // pause after a message's first failure; it doubles with each
	maxBackoff   = 10 * time.Second       // longest pause between two attempts
	parkAfter    = 3 * time.Minute        // how long a message must have failed before maxAttempts parks it
	timeout      = 10 * time.Second       // for the confirmation of one message
	poll         = 250 * time.Millisecond // pause when there is nothing to send
	keep         = 24 * time.Hour         // how long a sent row is kept
	batchSize    = 1000                   // rows that are read at a time
	workers      = 64                     // messages that are sent concurrently
)

// maxAttempts, unless it is zero, parks a message that has failed so often, and for parkAfter, while
// the broker was up. Otherwise only a message that can never be sent is parked.
const maxAttempts = 0

// strictOrder makes a failing message without a key hold back its sequence, as one with a key does,
// until it is sent or parked.
const strictOrder = false

// routePrefix is stored before the name of each route, so that the other services that share the
// outbox table leave the message alone. Change it only when no message is waiting.
const routePrefix = "example.org/wired/outbox:"

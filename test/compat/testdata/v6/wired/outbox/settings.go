package outbox

import (
	"time"
)

// The settings of the relay. This file is yours: deliverylint only adds new settings to it.
const (
	firstBackoff = time.Second            // pause after a message's first failure; it doubles with each
	maxBackoff   = 10 * time.Second       // longest pause between two attempts
	parkAfter    = 3 * time.Minute        // how long a message may fail while the broker is up
	timeout      = 10 * time.Second       // for the confirmation of one message
	poll         = 250 * time.Millisecond // pause when there is nothing to send
	keep         = 24 * time.Hour         // how long a sent row is kept
	batchSize    = 1000                   // rows that are read at a time
	workers      = 64                     // messages that are sent concurrently
)

// strictOrder keeps each message waiting until all earlier ones of its sequence are sent or parked.
// A message that fails for an unknown reason can then stop its sequence until you park it.
const strictOrder = false

// routePrefix is stored before the name of each route, so that the other services that share the
// outbox table leave the message alone. Once it is not empty, change it only when no message is waiting.
const routePrefix = "example.org/wired/outbox:"

// sendUnprefixed makes the relay also send the messages that were stored while routePrefix was empty.
const sendUnprefixed = false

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

// strictOrder keeps each message waiting until all earlier ones of its sequence are sent or parked.
// A message that fails for an unknown reason can then stop its sequence until you park it.
const strictOrder = false

// routePrefix is stored before the name of each route, so that the other services that share the
// outbox table leave the message alone. Once it is not empty, change it only when no message is waiting.
const routePrefix = ""

// sendUnprefixed makes the relay also send the messages that were stored while routePrefix was empty.
const sendUnprefixed = true

// rowOwner tells this service's messages from those of others while routePrefix is empty. It must
// be unique and consist of the characters of an import path. Change it only when no message is waiting.
const rowOwner = "example.org/wired/outbox"

// maxAttempts, unless it is zero, parks a message that has failed so often, and for parkAfter, while
// the broker was up. Otherwise only a message that can never be sent is parked.
const maxAttempts = 0

// lockPrefix precedes a route in the name of its lock. Relays that disagree on it send messages twice.
const lockPrefix = ""

// sharedLock also takes the one lock that all routes shared up to release 0.6. Set it to false once no
// such relay runs, so that a slow broker does not delay the other routes.
const sharedLock = true

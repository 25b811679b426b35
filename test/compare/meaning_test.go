package compare

import "testing"

// TestSlowMeaning compares the revisions in testdata/meaning.txtar, which change a key, a guard or an order.
func TestSlowMeaning(t *testing.T) { checkChanges(t, "meaning.txtar") }

// TestSlowDuplicates compares the revisions in testdata/duplicates.txtar, which change a claim, an outbox row or the start of a relay.
func TestSlowDuplicates(t *testing.T) { checkChanges(t, "duplicates.txtar") }

// TestSlowRetries compares the revisions in testdata/retries.txtar, which lie on either side of what is excused as ordinary work.
func TestSlowRetries(t *testing.T) { checkChanges(t, "retries.txtar") }

// TestSlowMessageIDs compares the revisions in testdata/messageids.txtar, which change the ID by which a broker drops copies.
func TestSlowMessageIDs(t *testing.T) { checkChanges(t, "messageids.txtar") }

// TestSlowRequestContexts compares the revisions in testdata/requestcontexts.txtar, which change the context of a step after a commit.
func TestSlowRequestContexts(t *testing.T) { checkChanges(t, "requestcontexts.txtar") }

// TestSlowSuccesses compares the revisions in testdata/successes.txtar, which change what a handler does after its work.
func TestSlowSuccesses(t *testing.T) { checkChanges(t, "successes.txtar") }

// TestSlowPartitions compares the revisions in testdata/partitions.txtar, which change the partitions of a topic.
func TestSlowPartitions(t *testing.T) { checkChanges(t, "partitions.txtar") }

// TestSlowDetachingMiddleware has a module of its own, since such middleware may serve any endpoint.
func TestSlowDetachingMiddleware(t *testing.T) { checkChanges(t, "middleware.txtar") }

package sqstest

import (
	"cmp"
	"regexp"
)

// This file has the rules that all batches share. The proxy splits each batch, since moto refuses a whole
// batch for one wrong entry, or leaves such an entry out of its response.

// maxEntries is the largest number of entries in a batch, and of messages in the response to ReceiveMessage.
const maxEntries = 10

// entryIDPattern matches a valid Id of an entry.
var entryIDPattern = regexp.MustCompile(`^[\w-]{1,80}$`)

// A failedEntry is an element of Failed in the response to a batch.
type failedEntry struct {
	Id, Code, Message string
	SenderFault       bool
}

func newFailedEntry(id string, e *apiError) failedEntry {
	return failedEntry{id, cmp.Or(e.queryCode, e.code), e.message, e.isSenderFault()}
}

// checkBatch returns the error for a batch whose entries have the given IDs, or nil.
func checkBatch(ids []string) error {
	isSeen := map[string]bool{}
	for _, id := range ids {
		switch {
		case !entryIDPattern.MatchString(id):
			return invalid("InvalidBatchEntryId", "An Id may have up to 80 letters, digits, hyphens and underscores")
		case isSeen[id]:
			return invalid("BatchEntryIdsNotDistinct", "Two entries have the Id %s", id)
		}
		isSeen[id] = true
	}
	switch {
	case len(ids) == 0:
		return invalid("EmptyBatchRequest", "The batch has no entries")
	case len(ids) > maxEntries:
		return invalid("TooManyEntriesInBatchRequest", "A batch may have at most %d entries", maxEntries)
	}
	return nil
}

// publishBatchTo is like [client.publishAll], but first checks the batch as a whole. limit is the largest
// size of all its messages together.
func (c *client) publishBatchTo(d *destination, limit int, publishes []*publish) error {
	var ids []string
	size := 0
	for _, p := range publishes {
		ids = append(ids, p.entryID)
		size += p.size()
	}
	err := checkBatch(ids)
	if err == nil && size > limit {
		err = invalid("BatchRequestTooLong", "A batch may have at most %d bytes", limit)
	}
	if err != nil {
		c.refuseAll(d.name, err, "", publishes)
		return err
	}
	return c.publishAll(d, publishes...)
}

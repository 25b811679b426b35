package recovery

// A Fault is a way in which a row leaves the outbox although it has not been published.
type Fault uint8

// The faults that the rule reports.
const (
	NoFault           Fault = iota
	MarksFirst              // the row is taken for good before the publish
	CommitsEarlyMark        // a mark before the publish is committed although the publish fails
	MarksOthers             // the mark covers all waiting rows
	MarksUnconfirmed        // the mark does not wait for the answer to an asynchronous publish
	MarksWhileSending       // the mark does not wait for the goroutine that publishes
	MarksAfterFailure       // the mark follows a failed publish
	MarksUncommitted        // the mark does not depend on the commit of the broker's transaction, or the Exec of a pipeline
	MarksUnanswered         // the publish succeeds without any answer from the broker
	ParksAtOnce             // the first failure takes the row out of the query for good
	RetriesUnselected       // a failure prepares a retry, in a state that no query selects
)

// The faults that may be intended or harmless. The rule does not report them, but a change that adds one is suspect.
const (
	MarksRange      Fault = RetriesUnselected + 1 + iota // the mark covers all rows in some state or range
	MarksSomeFailed                                      // it stores after some failed publishes what it stores after a success
	MarksGroup                                           // it picks the rows by a column that others may share
	MayMarkUnsent                                        // some path to it may have sent nothing
	MayMarkFailed                                        // a failed publish is not shown to prevent it
	MarksSkipped                                         // it marks as sent a row that no publish was tried for
	MarksInvalid                                         // the same for a row that has caused another error, or that is deleted
)

// GivesUp reports whether the relay records the failure of a row, but does not try it again.
func (f Fault) GivesUp() bool { return f == ParksAtOnce || f == RetriesUnselected }

// A FaultSet is a set of faults. The zero value is empty, and now&^old holds those that a change has added.
type FaultSet uint32

// Add adds f to s, unless it is NoFault.
func (s *FaultSet) Add(f Fault) {
	if f != NoFault {
		*s |= 1 << f
	}
}

// Has reports whether s contains f.
func (s FaultSet) Has(f Fault) bool { return s&(1<<f) != 0 }

package mysqltest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// This file finds out whether a session waits for a lock.
//
// No single source shows all waits, since performance_schema is often turned off. So the code asks
// these sources, in order:
//
//   - SHOW ENGINE INNODB STATUS shows a wait for a row lock, and stops showing it as soon as the
//     lock is granted.
//   - The session's state in the process list shows a wait for any other lock. The state lasts
//     until the session's thread has woken up, which is a little after the lock is granted.
//   - A fresh [census] is needed on MySQL, whose InnoDB status leaves out a transaction that has
//     neither written nor locked a row for an update.

// A sessionID is the number by which the server identifies a connection, as CONNECTION_ID() returns
// it.
type sessionID uint32

const (
	// usualResponseTime is the time within which most requests end. A request that is younger is
	// assumed not to wait for a lock, which saves asking the server.
	usualResponseTime = 2 * time.Millisecond
	// slowResponseTime is the age that a request must have before the slow query of
	// information_schema.innodb_trx is made to find out whether the request waits for a lock.
	slowResponseTime = 30 * time.Millisecond
	// wakeUpTime is the time that a server thread is given to notice that its lock has been
	// granted, before its state is read again.
	wakeUpTime = 5 * time.Millisecond
)

// waitingStates lists the states in the server's process list that mean that a session waits for a
// lock which another session of the same database holds.
var waitingStates = []string{
	"User lock", "Waiting for table metadata lock", "Waiting for table level lock", "Waiting for schema metadata lock",
	"Waiting for stored function metadata lock", "Waiting for stored procedure metadata lock", "Waiting for trigger metadata lock",
}

// IsBlocked reports whether the session's current request waits for a lock that another session
// holds.
func (s *session) IsBlocked() (bool, error) {
	sent := s.sent.Load()
	if sent == nil || time.Since(*sent) < usualResponseTime {
		return false, nil
	}
	isBlocked, err := s.proxy.server.waitsForLock(s.id, time.Since(*sent))
	if err != nil {
		return false, fmt.Errorf("asking %s for its locks: %w", s.proxy.server.flavor, err)
	}
	return isBlocked && s.sent.Load() == sent, nil
}

// waitsForLock asks the server whether the session with the given ID waits for a lock. age is the
// time since the session's current request was sent.
func (s *server) waitsForLock(id sessionID, age time.Duration) (bool, error) {
	status, err := s.innoDBStatus()
	inInnoDB := activityIn(status, id)
	if err != nil || inInnoDB == waiting {
		return err == nil, err
	}
	switch isWaiting, err := s.isInWaitingState(id); {
	case isWaiting:
		time.Sleep(wakeUpTime)
		return s.isInWaitingState(id)
	case err == nil && inInnoDB == unlisted && s.flavor == mySQL && age >= slowResponseTime:
		return s.census.showsWait(s.locks, id)
	default:
		return false, err
	}
}

// innoDBStatus returns the output of SHOW ENGINE INNODB STATUS, which needs the privilege PROCESS.
func (s *server) innoDBStatus() (status string, err error) {
	err = s.locks.QueryRow("SHOW ENGINE INNODB STATUS").Scan(new(string), new(string), &status)
	return status, err
}

// An activity is what the output of SHOW ENGINE INNODB STATUS says about one session.
type activity int

const (
	// unlisted means that the status shows no transaction for the session.
	unlisted activity = iota
	// running means that the session has an open transaction, and is not waiting for an InnoDB
	// lock.
	running
	// waiting means that the session's transaction waits for an InnoDB lock, such as a row lock.
	waiting
)

// listed matches one transaction in the output of SHOW ENGINE INNODB STATUS. It captures "LOCK WAIT
// " if the transaction waits for a lock, and the ID of the transaction's session.
var listed = regexp.MustCompile(`\n(LOCK WAIT )?.*\n(?:MySQL|MariaDB) thread id (\d+),`)

// activityIn returns what status, the output of SHOW ENGINE INNODB STATUS, says about the session
// with the given ID.
func activityIn(status string, id sessionID) activity {
	_, present, _ := strings.Cut(status, "\nLIST OF TRANSACTIONS FOR EACH SESSION:") // skips the report on the latest deadlock, which lists past waits
	for _, m := range listed.FindAllStringSubmatch(present, -1) {
		switch {
		case m[2] != fmt.Sprint(id):
		case m[1] != "":
			return waiting
		default:
			return running
		}
	}
	return unlisted
}

// isInWaitingState reports whether the server's process list shows that the session with the given
// ID waits for a table lock, a metadata lock, or a lock requested with GET_LOCK.
func (s *server) isInWaitingState(id sessionID) (bool, error) {
	found, err := texts(s.locks, fmt.Sprint("SELECT state FROM information_schema.processlist WHERE id = ", id))
	return len(found) > 0 && slices.Contains(waitingStates, found[0][0]), err
}

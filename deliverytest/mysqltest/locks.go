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
// No one source will do, since performance_schema is often off. So it asks these, in order:
//
//   - The status of InnoDB, in which a wait for a row ends as the lock is granted.
//   - The state of the session, for any other lock. That lasts until its thread has woken up.
//   - A fresh [census], since the status of MySQL leaves out a transaction that has yet to write, or to lock for an update.

// A sessionID is the number that the server has given a session.
type sessionID uint32

const (
	// usualAnswer is the time in which most requests end. It is not worth asking about a younger one.
	usualResponseTime = 2 * time.Millisecond
	// slowAnswer is the same for a census, which takes longer.
	slowResponseTime = 30 * time.Millisecond
	// wakingUp is the time that a thread gets to notice that it has its lock.
	wakeUpTime = 5 * time.Millisecond
)

// waitingStates are those in which another session of the same database holds the lock.
var waitingStates = []string{
	"User lock", "Waiting for table metadata lock", "Waiting for table level lock", "Waiting for schema metadata lock",
	"Waiting for stored function metadata lock", "Waiting for stored procedure metadata lock", "Waiting for trigger metadata lock",
}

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
		return s.census.showsWait(s.admin, id)
	default:
		return false, err
	}
}

func (s *server) innoDBStatus() (status string, err error) {
	err = s.admin.QueryRow("SHOW ENGINE INNODB STATUS").Scan(new(string), new(string), &status)
	return status, err
}

// An activity is what the status of InnoDB says about a session.
type activity int

const (
	unlisted activity = iota
	running
	waiting
)

var listed = regexp.MustCompile(`\n(LOCK WAIT )?.*\n(?:MySQL|MariaDB) thread id (\d+),`)

func activityIn(status string, id sessionID) activity {
	_, present, _ := strings.Cut(status, "\nLIST OF TRANSACTIONS FOR EACH SESSION:") // the latest deadlock comes before it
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

func (s *server) isInWaitingState(id sessionID) (bool, error) {
	found, err := texts(s.admin, fmt.Sprint("SELECT state FROM information_schema.processlist WHERE id = ", id))
	return len(found) > 0 && slices.Contains(waitingStates, found[0][0]), err
}

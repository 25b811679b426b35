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
// For a row, only the status of InnoDB is both current and in each server: information_schema
// has a cache, and performance_schema is often off. A wait ends there as the lock is granted.
// Any other lock shows in the state of the session, which lasts until its thread has woken up.

// A sessionID is the number that the server has given a session.
type sessionID uint32

const (
	// usualAnswer is the time in which most requests end. It is not worth asking about a younger one.
	usualAnswer = 2 * time.Millisecond
	// wakingUp is the time that a thread gets to notice that it has its lock.
	wakingUp = 5 * time.Millisecond
)

// waitingStates are those in which another session of the same database holds the lock.
var waitingStates = []string{
	"User lock", "Waiting for table metadata lock", "Waiting for table level lock", "Waiting for schema metadata lock",
	"Waiting for stored function metadata lock", "Waiting for stored procedure metadata lock", "Waiting for trigger metadata lock",
}

func (s *session) IsBlocked() (bool, error) {
	sent := s.sent.Load()
	if sent == nil || time.Since(*sent) < usualAnswer {
		return false, nil
	}
	isBlocked, err := s.proxy.server.waitsForLock(s.id)
	if err != nil {
		return false, fmt.Errorf("asking %s for its locks: %w", s.proxy.server.flavor, err)
	}
	return isBlocked && s.sent.Load() == sent, nil
}

func (s *server) waitsForLock(id sessionID) (bool, error) {
	if status, err := s.innoDBStatus(); err != nil || waitsInInnoDB(status, id) {
		return err == nil, err
	}
	if isWaiting, err := s.isInWaitingState(id); !isWaiting {
		return false, err
	}
	time.Sleep(wakingUp)
	return s.isInWaitingState(id)
}

func (s *server) innoDBStatus() (status string, err error) {
	err = s.admin.QueryRow("SHOW ENGINE INNODB STATUS").Scan(new(string), new(string), &status)
	return status, err
}

var lockWait = regexp.MustCompile(`\nLOCK WAIT .*\n(?:MySQL|MariaDB) thread id (\d+),`)

func waitsInInnoDB(status string, id sessionID) bool {
	_, present, _ := strings.Cut(status, "\nLIST OF TRANSACTIONS FOR EACH SESSION:") // the latest deadlock comes before it
	return slices.ContainsFunc(lockWait.FindAllStringSubmatch(present, -1), func(m []string) bool { return m[1] == fmt.Sprint(id) })
}

func (s *server) isInWaitingState(id sessionID) (bool, error) {
	state, _, err := s.stateOf(id)
	return slices.Contains(waitingStates, state), err
}

func (s *server) stateOf(id sessionID) (state string, exists bool, err error) {
	found, err := texts(s.admin, fmt.Sprint("SELECT state FROM information_schema.processlist WHERE id = ", id))
	if len(found) == 0 {
		return "", false, err
	}
	return found[0][0], true, err
}

// kill ends a session of a proxy, and waits for a while until it is gone.
func (s *server) kill(id sessionID) {
	s.admin.Exec(fmt.Sprint("KILL ", id)) // it may have ended
	for began := time.Now(); time.Since(began) < patience; time.Sleep(time.Millisecond) {
		if _, exists, _ := s.stateOf(id); !exists {
			return
		}
	}
}

package hooklookup

import (
	"example.com/services/env"
	"example.com/services/hooklookup/errors"
)

// masked replaces the errors of the database by one of its own.
func (s server) masked(e env.Payload) error {
	a, err := s.findOrNil(e.Text)
	if err != nil {
		return errors.ErrInternal
	}
	if a == nil {
		return errors.ErrNoAuthor
	}
	if err := s.store(a); err != nil {
		return errors.ErrInternal
	}
	return nil
}

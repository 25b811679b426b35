// Package errors holds the errors of the service.
package errors

import "errors"

var (
	ErrNoAuthor = errors.New("no author")
	ErrInternal = errors.New("internal error")
)

//go:build !unix

package mysqltest

import "errors"

func startTemporary() (string, error) {
	return "", errors.New("on this system, the tests need a running server. " + howToStart)
}

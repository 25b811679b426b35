package cache

import (
	"errors"
	"path/filepath"
)

// Variable is the environment variable that moves or disables the cache.
const Variable = "DELIVERYLINT_CACHE"

// Dir returns the cache directory for a value of [Variable], or "" for no cache.
// userCacheDir is the parent of the default directory, and may be "".
func Dir(value, userCacheDir string) (string, error) {
	switch {
	case value == "off", value == "" && userCacheDir == "":
		return "", nil
	case value == "":
		return filepath.Join(userCacheDir, "deliverylint"), nil
	case filepath.IsAbs(value):
		return value, nil
	}
	return "", errors.New(Variable + " must be an absolute path or off")
}

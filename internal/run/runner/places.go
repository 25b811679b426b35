package runner

import (
	"path/filepath"
	"regexp"
	"strings"
)

// placeInText matches the path of a FILE:LINE within a sentence, and its colon.
var placeInText = regexp.MustCompile(`[^\s(]+\.go:\b`)

// ShowPlaces returns a sentence of a fix with its places as a command takes them. A fix writes their paths
// from the root of its module, which is the one that holds file.
func (cfg Config) ShowPlaces(text, file string) string {
	return placeInText.ReplaceAllStringFunc(text, func(place string) string {
		name := filepath.Join(ModuleRoot(filepath.Dir(file)), strings.TrimSuffix(place, ":"))
		if !exists(name) { // it is in another module
			return place
		}
		return cfg.Paths().Show(name) + ":"
	})
}

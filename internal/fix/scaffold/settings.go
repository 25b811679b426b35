package scaffold

import (
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file chooses the initial values of a wired outbox's settings. An upgraded package gets those
// with which its old and new relays send the same rows, and exclude each other, during a deployment.

// settings has a field for each setting that depends on the package's history.
type settings struct {
	routePrefix string
	// rowOwner is "" if the package has always had a prefix. It then has no lockPrefix either.
	rowOwner, lockPrefix string
	maxAttempts          int
	// hasEarlierRows is set if the package has the setting sendUnprefixed.
	hasEarlierRows bool
	// hasSharedLock is set if the package has the setting sharedLock.
	hasSharedLock bool
}

var (
	parkAfterSetting   = regexp.MustCompile(`(?m)^(?:const)?\s*parkAfter\s*=\s*(.*?)\s*(?://.*)?$`)
	routePrefixSetting = regexp.MustCompile(`(?m)^(?:const)?\s*routePrefix\s*=\s*(".*"|` + "`.*`)")
	onlyPrefixed       = regexp.MustCompile(`(?m)^(?:const)?\s*sendUnprefixed\s*=\s*false`)
)

func (t Target) settings() settings {
	s := settings{routePrefix: t.ImportPath + ":"}
	if !t.IsWired() {
		return s
	}
	text := readText(filepath.Join(t.Dir, settingsFile))
	if !strings.Contains(readText(filepath.Join(t.Dir, "routes.go")), "routePrefix") {
		s.routePrefix = ""
	}
	if s.routePrefix == "" || strings.Contains(text, "rowOwner") {
		s.rowOwner = t.ImportPath
	}
	s.hasEarlierRows = s.rowOwner != "" || strings.Contains(text, "sendUnprefixed")
	// Release 0.6 put the prefix into the names of locks once sendUnprefixed was false.
	if m := routePrefixSetting.FindStringSubmatch(text); m != nil && onlyPrefixed.MatchString(text) {
		s.lockPrefix, _ = strconv.Unquote(m[1])
	}
	// Earlier relays always parked after parkAfter. That stays so for a user who has chosen its value.
	if m := parkAfterSetting.FindStringSubmatch(text); m != nil && m[1] != "3 * time.Minute" {
		s.maxAttempts = 1
	}
	// With Enqueue, they also had one lock for all routes.
	isEarlier := !strings.Contains(readText(filepath.Join(t.Dir, "policy.go")), "maxAttempts")
	s.hasSharedLock = strings.Contains(text, "sharedLock") || isEarlier && t.HasWiredEnqueue()
	return s
}

// addNewSettings appends to the user's settings those that an earlier version did not have.
func (p *Plan) addNewSettings() error {
	if !p.target.IsWired() {
		return nil
	}
	name := filepath.Join(p.target.Dir, settingsFile)
	if p.spec.settings.routePrefix == "" {
		p.note("If another service shares the outbox table, regenerate it too, or give this one its own routePrefix in " +
			name + ". Until then, each may send the other's messages.")
	}
	if p.spec.settings.hasSharedLock && !strings.Contains(readText(name), "sharedLock") {
		p.note("Once no relay of the earlier version runs, set sharedLock to false in " + name + ". Until then, routes wait for each other.")
	}
	settings := slices.DeleteFunc(slices.Clone(p.Files), func(f File) bool { return f.Name != name })
	return p.extend(p.target.Dir, settings, []string{"maxAttempts", "strictOrder", "routePrefix", "sendUnprefixed", "rowOwner", "lockPrefix", "sharedLock"})
}

func (v view) RoutePrefix() string { return v.settings.routePrefix }
func (v view) RowOwner() string    { return v.settings.rowOwner }
func (v view) LockPrefix() string  { return v.settings.lockPrefix }
func (v view) MaxAttempts() int    { return v.settings.maxAttempts }
func (v view) EarlierRows() bool   { return v.settings.hasEarlierRows }
func (v view) SharedLock() bool    { return v.settings.hasSharedLock }

// IsOwnRow continues an SQL condition, within a raw Go string, to exclude the rows of other owners.
// It searches all the headers only if they do not start with an owner.
func (v view) IsOwnRow() string {
	find := "instr"
	switch {
	case v.settings.rowOwner == "":
		return ""
	case v.Postgres():
		find = "strpos"
	}
	literal := func(expr string) string { return "'` + " + expr + " + `'" }
	startsWith := func(expr string) string {
		return "substr(headers, 1, length(" + literal(expr) + ")) = " + literal(expr)
	}
	// The positions are also equal if the row has no owner.
	position := func(expr string) string { return find + "(coalesce(headers, ''), " + literal(expr) + ")" }
	return "\n    AND CASE WHEN " + startsWith("envelopeStart + anyOwner") +
		"\n      THEN " + startsWith("envelopeStart + ownOwner") +
		"\n      ELSE " + position("anyOwner") + " = " + position("ownOwner") + " END"
}

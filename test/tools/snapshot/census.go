package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/deliverylint/deliverylint/test/internal/build"
)

// A sight says how much of a module's handlers was read.
type sight string

// The sights. Only a reading of the source tells whether an unseen module has handlers that write.
const (
	sightRead   sight = "read"   // under a third of the handlers' writes are unread
	sightUnread sight = "unread" // a third or more are
	sightUnseen sight = "unseen" // no write of a handler was found
)

// A census describes what a run could not read.
type census struct {
	sight sight
	// writes counts the sites of missinginbox, and unread those of them that were not understood.
	writes, unread int
	// gaps are the kinds of the gaps that the report names, without duplicates.
	gaps []string
}

func takeCensus(report *build.Report) census {
	var c census
	for _, site := range report.Sites {
		if site.Rule != "missinginbox" {
			continue
		}
		c.writes++
		if site.Verdict == build.Unknown && slices.ContainsFunc(site.Reasons, isUnread) {
			c.unread++
		}
	}
	switch {
	case c.writes == 0:
		c.sight = sightUnseen
	case 3*c.unread >= c.writes:
		c.sight = sightUnread
	default:
		c.sight = sightRead
	}
	for _, g := range report.Gaps {
		if !slices.Contains(c.gaps, g.Kind) {
			c.gaps = append(c.gaps, g.Kind)
		}
	}
	return c
}

func isUnread(r build.Reason) bool {
	return strings.HasSuffix(r.Code, "unresolved") || strings.HasPrefix(r.Code, "limit")
}

// isBlind reports whether the handlers' writes, if there are any, were largely not read.
func (c census) isBlind() bool { return c.sight == sightUnread || c.sight == sightUnseen }

func (c census) String() string {
	if c.writes == 0 {
		return string(c.sight)
	}
	return fmt.Sprintf("%s (%d/%d unread)", c.sight, c.unread, c.writes)
}

// causes returns the keys under which a survey counts the module.
func (c census) causes() []string {
	keys := []string{string(c.sight)}
	if !c.isBlind() {
		return keys
	}
	for _, kind := range c.gaps {
		keys = append(keys, "blind, gap: "+kind)
	}
	if len(c.gaps) == 0 {
		keys = append(keys, "blind, no gap named")
	}
	return keys
}

package state

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file has the two ways by which anything leaves a test: [Secrets.Printable] for its output,
// and [Secrets.hideAll] with [withoutLarge] for its golden file.

// Printable returns text as a test may print it: without secrets, with its control characters
// escaped, and with a length and a checksum in place of long binary values and of the end of a very
// long line.
func (s *Secrets) Printable(text string) string {
	const longestLine = 8 << 10
	lines := strings.Split(withoutBinary(s.Hide(text)), "\n")
	for i, line := range lines {
		if len(line) > longestLine {
			lines[i] = Shorten(line, longestLine/4) + " " + summaryOf(line)
		}
	}
	return escapeControls(strings.Join(lines, "\n"))
}

// escapeControls escapes each character that a terminal would obey instead of showing it, apart from
// line breaks and tabs, and each byte that is not valid UTF-8.
func escapeControls(text string) string {
	var b strings.Builder
	for len(text) > 0 {
		c, size := utf8.DecodeRuneInString(text)
		switch {
		case c == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, text[0])
		case c != '\n' && c != '\t' && unicode.IsControl(c), c > unicode.MaxLatin1 && unicode.Is(unicode.Bidi_Control, c):
			fmt.Fprintf(&b, `\u%04x`, c)
		default:
			b.WriteString(text[:size])
		}
		text = text[size:]
	}
	return b.String()
}

// summaryOf returns the length and a checksum of data, as in "<900 bytes, sha256 1f0c9a7e44b2>".
func summaryOf(data string) string {
	sum := sha256.Sum256([]byte(data))
	return fmt.Sprintf("<%d bytes, sha256 %x>", len(data), sum[:6])
}

// withoutBinary replaces each binary value of more than 32 bytes in text, as [TextOf] writes it, by
// its length and checksum.
func withoutBinary(text string) string {
	const longest = 32
	pieces := strings.Split(text, `\x`)
	for i := 1; i < len(pieces); i++ {
		rest := strings.TrimLeft(pieces[i], "0123456789abcdef")
		if raw, err := hex.DecodeString(pieces[i][:len(pieces[i])-len(rest)]); err == nil && len(raw) > longest {
			pieces[i-1] = strings.TrimSuffix(pieces[i-1], `\`) // JSON doubles the backslash
			pieces[i] = summaryOf(string(raw)) + rest
		} else {
			pieces[i] = `\x` + pieces[i]
		}
	}
	return strings.Join(pieces, "")
}

// hideAll returns a copy of snap without secrets in its values and in the names of its sources and
// fields. Generated IDs must already have been replaced by placeholders, because an ID can look
// like a secret.
func (s *Secrets) hideAll(snap Snapshot) Snapshot {
	snap = slices.Clone(snap)
	for i, e := range snap {
		// Several names may differ only by a secret. They are numbered in the order of their values,
		// which does not depend on the secrets.
		values := map[string][]string{}
		for name, literal := range e.Row {
			hidden := s.Hide(name)
			values[hidden] = append(values[hidden], s.hideField(name, literal))
		}
		snap[i].Source = s.Hide(e.Source)
		snap[i].Row = make(Row, len(e.Row))
		for name, literals := range values {
			slices.Sort(literals)
			snap[i].Row[name] = literals[0]
			for n, literal := range literals[1:] {
				snap[i].Row[fmt.Sprintf("%s (%d)", name, n+2)] = literal
			}
		}
	}
	return snap
}

// These are the sizes in bytes up to which a golden file holds data in full.
const (
	// largestBinary is the size of the largest binary value that a golden file holds in full.
	largestBinary = 256
	// largestText is the size of the largest text, and of the largest body of an HTTP call, that a
	// golden file holds in full.
	largestText = 32 << 10
)

// withoutLarge returns a copy of snap with a length and a checksum in place of each large value, and
// of each large body of an HTTP call. It leaves a snapshot as it is that it has returned before.
func withoutLarge(snap Snapshot) Snapshot {
	snap = snap.rewrite(func(e Entry, name string) string {
		literal := e.Row[name]
		switch {
		case len(literal) > 2*largestBinary && strings.HasPrefix(literal, `"\\x`):
			if raw := bytesOf(unquote(literal)); len(raw) > largestBinary {
				return Quote(summaryOf(string(raw)))
			}
		case len(literal) <= largestText:
			return literal
		}
		if text := lastingText(unquote(literal)); len(text) > largestText {
			return Quote(summaryOf(text))
		}
		return literal
	})
	for _, e := range snap {
		if !strings.HasPrefix(e.Source, CallPrefix) {
			continue
		}
		fields := slices.DeleteFunc(sortedKeys(e.Row), func(name string) bool { return strings.HasPrefix(name, "(") })
		var body strings.Builder
		for _, name := range fields {
			body.WriteString(name + "=" + lastingText(unquote(e.Row[name])) + "\n")
		}
		if body.Len() > largestText {
			for _, name := range fields {
				delete(e.Row, name)
			}
			e.Row["body"] = Quote(summaryOf(body.String()))
		}
	}
	return snap
}

// anyPlaceholder matches a placeholder of a golden file, such as <now+30d> or <new orders.id>.
var anyPlaceholder = regexp.MustCompile(`<(?:now|new |time|UUID|varies|about |[^<> ]+ of row |ID of row )[^<>]*>`)

// lastingText returns text without its placeholders, UUIDs, times and dates. The next execution of
// a test may write those in another way, so they must not enter a checksum.
func lastingText(text string) string {
	if strings.Contains(text, "<") {
		text = anyPlaceholder.ReplaceAllString(text, "")
	}
	var b strings.Builder
	end := 0
	for _, at := range tokenWindows(text) {
		b.WriteString(text[end:at[0]])
		b.WriteString(otherDates.ReplaceAllString(tokenPattern.ReplaceAllString(text[at[0]:at[1]], ""), ""))
		end = at[1]
	}
	return b.String() + text[end:]
}

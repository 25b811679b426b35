package changes

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// hunk is the head of a hunk of a patch without context.
var hunk = regexp.MustCompile(`^@@ -\d+(?:,(\d+))? \+(\d+)(?:,(\d+))? @@`)

// read takes over a patch; its names are relative to dir.
func (c *Changes) read(dir, patch string) error {
	var f *file
	created := false
	c.origins, c.renames = map[string]string{}, map[string]string{}
	lines := strings.Split(patch, "\n")
	for i := 0; i < len(lines); i++ {
		line := lines[i]
		switch {
		case strings.HasPrefix(line, "diff --git "):
			f, created = nil, false
		case strings.HasPrefix(line, "rename to ") && i > 0:
			from, errFrom := unquote(strings.TrimPrefix(lines[i-1], "rename from "))
			to, errTo := unquote(strings.TrimPrefix(line, "rename to "))
			if err := errors.Join(errFrom, errTo); err != nil {
				return err
			}
			from, to = filepath.Join(dir, from), filepath.Join(dir, to)
			c.origins[to], c.renames[from] = from, to
		case line == "--- /dev/null":
			created = true
		case strings.HasPrefix(line, "+++ "):
			name, ok, err := target(line)
			if err != nil {
				return err
			}
			if f = (&file{whole: created}); ok {
				c.files[filepath.Join(dir, filepath.FromSlash(name))] = f
			}
		case f != nil && strings.HasPrefix(line, "@@ "):
			skip, err := f.hunk(line)
			if err != nil {
				return err
			}
			i += skip
		}
	}
	return nil
}

// target is the name of the new file of a patch; false if there is none.
func target(line string) (name string, ok bool, err error) {
	name, err = unquote(strings.TrimSuffix(strings.TrimPrefix(line, "+++ "), "\t"))
	name, ok = strings.CutPrefix(name, "b/")
	return name, ok, err
}

// unquote undoes the quoting of a name with unusual characters.
func unquote(text string) (string, error) {
	if !strings.HasPrefix(text, `"`) {
		return text, nil
	}
	name, err := strconv.Unquote(text)
	if err != nil {
		return "", fmt.Errorf("git names a file %s: %w", text, err)
	}
	return name, nil
}

// hunk takes over the head of a hunk and returns how many lines its body has,
// which may look like anything.
func (f *file) hunk(line string) (int, error) {
	m := hunk.FindStringSubmatch(line)
	if m == nil {
		return 0, fmt.Errorf("git prints a hunk as %s", line)
	}
	gone, start, come := number(m[1]), number(m[2]), number(m[3])
	if come == 0 { // start is the line above
		start++
	}
	f.add(edit{start, gone, come})
	return gone + come, nil
}

// number reads a count, which is one where it is left out.
func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 1
	}
	return n
}

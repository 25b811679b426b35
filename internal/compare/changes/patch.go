package changes

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// hunk is the head of a hunk of a patch.
var hunk = regexp.MustCompile(`^@@ -\d+(?:,(\d+))? \+(\d+)(?:,(\d+))? @@`)

// FromPatch returns the changes of a patch in git's format, whose names are relative to dir.
func FromPatch(dir, patch string) (*Changes, error) {
	c := &Changes{files: map[string]*file{}}
	return c, c.read(dir, strings.ReplaceAll(patch, "\r\n", "\n"))
}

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
			created = false
		case f != nil && strings.HasPrefix(line, "@@ "):
			skip, err := f.hunk(line, lines[i+1:])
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

// hunk takes over a hunk, given its head and the rest of the patch. It returns how many lines its
// body has, which may look like anything. Lines of context divide a hunk into several edits.
func (f *file) hunk(head string, rest []string) (length int, err error) {
	m := hunk.FindStringSubmatch(head)
	if m == nil {
		return 0, fmt.Errorf("git prints a hunk as %s", head)
	}
	oldLeft, newLeft := number(m[1]), number(m[3])
	e := edit{start: number(m[2])}
	if newLeft == 0 { // start is the line above
		e.start++
	}
	flush := func() {
		if e.gone+e.come > 0 {
			f.add(e)
		}
	}
	for ; length < len(rest) && (oldLeft > 0 || newLeft > 0); length++ {
		switch line := rest[length]; {
		case strings.HasPrefix(line, "-"):
			e.gone, oldLeft = e.gone+1, oldLeft-1
		case strings.HasPrefix(line, "+"):
			e.come, newLeft = e.come+1, newLeft-1
		case strings.HasPrefix(line, `\`): // No newline at end of file
		default:
			flush()
			e, oldLeft, newLeft = edit{start: e.start + e.come + 1}, oldLeft-1, newLeft-1
		}
	}
	flush()
	return length, nil
}

// number reads a count, which is one where it is left out.
func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return 1
	}
	return n
}

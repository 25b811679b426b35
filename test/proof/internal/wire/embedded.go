package wire

import (
	"bufio"
	"io"
	"strings"
)

// embedded counts the statement that package gated announces, which ends with a zero byte.
func embedded(g *Gate, from *bufio.Reader, to io.Writer) error {
	statement, err := from.ReadString(0)
	if err != nil {
		return err
	}
	isSetup := strings.HasPrefix(statement, "select sqlite_version()") // GORM asks this when it starts
	if !isSetup && !g.pass(Request{Database, strings.TrimSuffix(statement, "\x00")}) {
		return io.EOF
	}
	_, err = io.WriteString(to, statement)
	return err
}

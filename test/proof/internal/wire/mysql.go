package wire

import (
	"bufio"
	"io"
	"strings"
)

// The commands of MySQL that carry or run a statement.
const (
	comQuery       = 0x03
	comStmtPrepare = 0x16
	comStmtExecute = 0x17
)

// mySQL counts the statements that are run. One that is prepared is taken to run before the next is.
func mySQL(g *Gate, from *bufio.Reader, to io.Writer) error {
	var prepared string
	for {
		head, err := from.Peek(4) // the size in three bytes, and the number of the packet within its command
		if err != nil {
			return err
		}
		packet := make([]byte, 4+(int(head[0])|int(head[1])<<8|int(head[2])<<16))
		if _, err := io.ReadFull(from, packet); err != nil {
			return err
		}
		var statement string
		switch isCommand := packet[3] == 0 && len(packet) > 4; {
		case !isCommand:
		case packet[4] == comQuery:
			statement = string(packet[5:])
		case packet[4] == comStmtPrepare:
			prepared = string(packet[5:])
		case packet[4] == comStmtExecute:
			statement = prepared
		}
		isSetup := strings.EqualFold(statement, "SELECT VERSION()") // GORM asks this when it starts
		if statement != "" && !isSetup && !g.pass(Request{Database, statement}) {
			return io.EOF
		}
		if _, err := to.Write(packet); err != nil {
			return err
		}
	}
}

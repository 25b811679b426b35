package mysqltest

import (
	"hash/crc32"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file sends a request to the server, and reads the whole response. The proxy never negotiates
// the capability CLIENT_DEPRECATE_EOF, so each list of columns or rows ends with an EOF packet.

// A response is the reply to one request, either from the server or made up by the proxy.
type response struct {
	// Response summarizes the reply for the engine, which injects the faults: for example, whether
	// the request has failed, and how many rows it has returned or changed.
	op.Response
	// payloads holds the reply's packets, which the client gets.
	payloads [][]byte
	// rowCount is what ROW_COUNT() returns after the request: the number of rows that its last
	// statement has changed, or -1 if that statement has returned rows or has failed.
	rowCount int
}

// failure returns a response that gives the client a generic server error with the given message.
func failure(text string) *response {
	return &response{Response: op.Response{HasFailed: true}, payloads: [][]byte{errorPacket(errUnknown, "HY000", text)}}
}

// deadlock returns the response with which the server reports that it has rolled a transaction back
// to end a deadlock.
func deadlock() *response {
	const text = "Deadlock found when trying to get lock; try restarting transaction"
	return &response{Response: op.Response{HasFailed: true}, payloads: [][]byte{errorPacket(errDeadlock, "40001", text)}}
}

// ask sends a request to the server, reads the whole response, and updates the session's status. An
// error packet from the server is a part of the response. If ask itself returns an error, the
// connection is broken and the session must end.
func (s *session) ask(request []byte) (*response, error) {
	a := new(response)
	now := time.Now()
	s.sent.Store(&now)
	defer s.sent.Store(nil)
	_, err := writePackets(s.server, 0, request)
	switch {
	case err != nil:
	case command(request[0]) == comPrepare:
		err = s.readPrepared(a)
	default:
		err = s.readResults(a)
	}
	// Ping the server to learn whether the error has ended the transaction. An error packet has no
	// status flags that would tell.
	if err == nil && a.HasFailed && command(request[0]) != comPing {
		_, err = s.ask(comPing.with(""))
	}
	a.IsInTx = s.status.has(inTransaction)
	s.isInTx.Store(a.IsInTx)
	return a, err
}

// receive reads the next packet from the server, and appends it to the response a. An error packet
// marks the response as failed.
func (s *session) receive(a *response) (packet, error) {
	p, err := readPacket(s.responses)
	if err != nil {
		return p, err
	} else if len(p.payload) == 0 {
		return p, errMalformed
	}
	a.payloads = append(a.payloads, p.payload)
	if p.payload[0] == errHeader {
		a.HasFailed = true
		a.Remark = string(s.proxy.server.flavor) + " responds: " + errorText(p.payload)
	}
	return p, nil
}

// isEOF reports whether payload is an EOF packet. A row can start with the same byte, but is then
// at least nine bytes long.
func isEOF(payload []byte) bool { return payload[0] == eofHeader && len(payload) < 9 }

// readResults reads all results of a request into the response a, and counts the rows that the
// request has returned or changed.
func (s *session) readResults(a *response) error {
	for {
		a.rowCount = -1
		p, err := s.receive(a)
		if err != nil || a.HasFailed {
			return err
		}
		switch f := (fields{rest: p.payload[1:]}); {
		case p.payload[0] == okHeader:
			a.rowCount = int(f.varying())
			a.Rows += a.rowCount
			f.varying() // skips the last insert ID
			s.status = status(f.integer(2))
		case isEOF(p.payload):
			return nil
		case p.payload[0] == fileHeader:
			if err := s.carryFile(a, p.next); err != nil {
				return err
			}
			continue
		default:
			err = s.readList(a, func([]byte) {})
			if err == nil && !a.HasFailed {
				err = s.readList(a, func(row []byte) {
					a.Rows++
					a.Digest = crc32.Update(a.Digest, crc32.IEEETable, row)
				})
			}
		}
		if err != nil || a.HasFailed || !s.status.has(moreResults) {
			return err
		}
	}
}

// readList reads a list of column definitions or of rows into the response a, up to its EOF packet.
// It calls use with the payload of each column or row.
func (s *session) readList(a *response, use func([]byte)) error {
	for {
		p, err := s.receive(a)
		if err != nil || a.HasFailed {
			return err
		}
		if f := (fields{rest: p.payload}); isEOF(p.payload) {
			f.take(3)
			s.status = status(f.integer(2))
			return nil
		}
		use(p.payload)
	}
}

// readPrepared reads the server's reply to a prepare command into the response a: an OK packet, and
// the definitions of the statement's parameters and columns.
func (s *session) readPrepared(a *response) error {
	p, err := s.receive(a)
	if err != nil || a.HasFailed {
		return err
	}
	f := fields{rest: p.payload}
	f.take(5)
	// The packet has two counts, of the columns and of the parameters. For each count that is not
	// zero, a list of definitions follows.
	for range 2 {
		if f.integer(2) > 0 && err == nil && !a.HasFailed {
			err = s.readList(a, func([]byte) {})
		}
	}
	return err
}

// carryFile handles LOAD DATA LOCAL. It sends the client the server's request for a file, which is
// the last packet in the response a, and relays the file's content to the server. next is the
// sequence number of the first packet for the server.
func (s *session) carryFile(a *response, next byte) (err error) {
	if err := s.reply(a); err != nil {
		return err
	}
	a.payloads = nil
	for err == nil {
		var piece []byte
		if piece, err = s.nextPayload(); err == nil {
			next, err = writePackets(s.server, next, piece)
		}
		if len(piece) == 0 {
			break
		}
	}
	return err
}

package mysqltest

import (
	"hash/crc32"
	"time"

	"github.com/deliverylint/deliverylint/deliverytest/internal/op"
)

// This file sends a request to the server, and reads all of its answer.
// No session has the capability that leaves out the packets EOF, so each list of columns or rows ends with one.

// An answer is what the server has sent for a request.
type response struct {
	op.Response
	payloads [][]byte
}

func failure(text string) *response {
	return &response{op.Response{HasFailed: true}, [][]byte{errorPacket(errUnknown, "HY000", text)}}
}

func deadlock() *response {
	const text = "Deadlock found when trying to get lock; try restarting transaction"
	return &response{op.Response{HasFailed: true}, [][]byte{errorPacket(errDeadlock, "40001", text)}}
}

// ask returns the answer to a request. After an error, the session is of no use.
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
	if err == nil && a.HasFailed && command(request[0]) != comPing { // an error has no status, and may have ended the transaction
		_, err = s.ask(comPing.with(""))
	}
	a.IsInTx = s.status.has(inTransaction)
	s.isInTx.Store(a.IsInTx)
	return a, err
}

// receive adds the next packet to a.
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
		a.Remark = string(s.proxy.server.flavor) + " answers: " + errorText(p.payload)
	}
	return p, nil
}

func isEOF(payload []byte) bool { return payload[0] == eofHeader && len(payload) < 9 }

func (s *session) readResults(a *response) error {
	for {
		p, err := s.receive(a)
		if err != nil || a.HasFailed {
			return err
		}
		switch f := (fields{rest: p.payload[1:]}); {
		case p.payload[0] == okHeader:
			a.Rows += int(f.varying())
			f.varying() // the generated ID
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

// readList passes each column or row to use.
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

func (s *session) readPrepared(a *response) error {
	p, err := s.receive(a)
	if err != nil || a.HasFailed {
		return err
	}
	f := fields{rest: p.payload}
	f.take(5)
	for range 2 { // it counts its columns and its parameters
		if f.integer(2) > 0 && err == nil && !a.HasFailed {
			err = s.readList(a, func([]byte) {})
		}
	}
	return err
}

// carryFile passes on the request of the server for a file, as LOAD DATA LOCAL makes it, and then that file.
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

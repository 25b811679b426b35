// Package payments uses interfaces that package wire implements, so go vet
// depends on the comments that deliverylint declare wrote here.
package payments

import "database/sql"

type Event struct {
	ID, Account, Status string
	Cents               int64
}

type Ports interface {
	//deliverylint:tx
	Within(do func(*sql.Tx) error) error
	//deliverylint:write handle=0 table=payments op=insert
	Open(tx *sql.Tx, id string) error
	//deliverylint:write table=payments set=status<-1 where=id=0
	Move(id, status string) error
	//deliverylint:write table=accounts add=balance where=id=0.Account
	Credit(e Event) error
	//deliverylint:publish
	Tell(id string) error
}

type Service struct{ Ports Ports }

func (s *Service) Start(id string) error {
	if err := s.Ports.Within(func(tx *sql.Tx) error { return s.Ports.Open(tx, id) }); err != nil {
		return err
	}
	return s.Ports.Tell(id)
}

//deliverylint:handling broker=amqp ack=explicit on-error=redeliver message=0 alone=true
func (s *Service) Apply(e Event) error {
	if e.Cents == 0 {
		return s.Ports.Move(e.ID, e.Status)
	}
	return s.Ports.Credit(e)
}

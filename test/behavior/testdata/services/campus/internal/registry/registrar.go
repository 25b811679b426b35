package registry

import (
	"context"
	"database/sql"
	"errors"

	"example.com/campus/internal/persistence"
)

var ErrNotFound = errors.New("not found")

type Publisher interface {
	Dispatch(ctx context.Context, topic string, event any) error
}

type Registrar struct {
	uow *persistence.UnitOfWork
	bus Publisher
}

func NewRegistrar(db *sql.DB, bus Publisher) *Registrar {
	return &Registrar{uow: persistence.New(db), bus: bus}
}

func (r *Registrar) Admit(ctx context.Context, id string) error {
	err := r.uow.Do(ctx, func(w persistence.Repos) error { return w.Applications.Accept(ctx, id) })
	if errors.Is(err, sql.ErrNoRows) {
		return ErrNotFound
	}
	if err != nil {
		return err
	}
	return r.bus.Dispatch(ctx, TopicApplicantAdmitted, map[string]string{"application_id": id})
}

func (r *Registrar) RecordPass(ctx context.Context, e CoursePassed) error {
	return r.uow.Do(ctx, func(w persistence.Repos) error { return w.Students.AddCredits(ctx, e.StudentID, e.Credits) })
}

func (r *Registrar) AwardGrant(ctx context.Context, e GrantApproved) error {
	var logged bool
	err := r.uow.Do(ctx, func(w persistence.Repos) (err error) {
		logged, err = w.Messages.Has(ctx, e.EventID)
		return err
	})
	if err != nil || logged {
		return err
	}
	if err := r.uow.Do(ctx, func(w persistence.Repos) error { return w.Students.Award(ctx, e.StudentID, e.Amount) }); err != nil {
		return err
	}
	return r.uow.Do(ctx, func(w persistence.Repos) error { return w.Messages.Add(ctx, e.EventID) })
}

func (r *Registrar) ChangeMajor(ctx context.Context, e MajorDeclared) error {
	return r.uow.Do(ctx, func(w persistence.Repos) error { return w.Students.SetMajor(ctx, e.StudentID, e.Major) })
}

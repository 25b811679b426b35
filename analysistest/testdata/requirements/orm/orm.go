package orm

import (
	"context"

	"gorm.io/gorm"
)

type Parcel struct{ ID, Status, Note string }

type Repo struct{ db, tx *gorm.DB }

type txKey struct{}

func (r *Repo) from(ctx context.Context) *gorm.DB {
	if tx, ok := ctx.Value(txKey{}).(*gorm.DB); ok {
		return tx
	}
	return r.db
}

func (r *Repo) rightFromContext(ctx context.Context, p *Parcel) error {
	return r.from(ctx).Create(p).Error
}

func (r *Repo) wrongOwnHandle(ctx context.Context, p *Parcel) error {
	return r.db.WithContext(ctx).Create(p).Error // want pool-write "bypasses"
}

func (r *Repo) Add(ctx context.Context, p *Parcel) error {
	return r.db.Transaction(func(tx *gorm.DB) error {
		ctx := context.WithValue(ctx, txKey{}, tx)
		if err := r.rightFromContext(ctx, p); err != nil {
			return err
		}
		return r.wrongOwnHandle(ctx, p)
	})
}

func (r *Repo) SetTransaction(tx *gorm.DB) { r.tx = tx }

func (r *Repo) handle() *gorm.DB {
	if r.tx != nil {
		return r.tx
	}
	return r.db
}

func (r *Repo) rightSetter(p *Parcel) error {
	tx := r.db.Begin()
	r.SetTransaction(tx)
	r.handle().Create(p)
	return tx.Commit().Error
}

func (r *Repo) rightUpdates(id string) {
	r.db.Model(&Parcel{}).Where("id = ? AND status = ?", id, "packed").Update("status", "sent")
	r.db.Model(&Parcel{}).Where("id = ?", id).Where("status = ?", "packed").Updates(map[string]any{"status": "sent"})
	r.db.Model(&Parcel{}).Where("id = ?", id).Update("note", "")
}

func (r *Repo) wrongUpdates(p *Parcel) {
	r.db.Model(&Parcel{}).Where("id = ?", p.ID).Update("status", "sent") // want unguarded-write "parcels.status"
	r.db.Model(p).Updates(map[string]any{"status": "sent"})              // want unguarded-write "parcels.status"
	r.db.Save(p)                                                         // want unguarded-write "parcels.status"
}

func (r *Repo) moveIfAsked(id, status, from string) {
	q := r.db.Model(&Parcel{}).Where("id = ?", id)
	if from != "" {
		q = q.Where("status = ?", from)
	}
	q.Update("status", status)
}

func (r *Repo) rightAsked(id string) { r.moveIfAsked(id, "sent", "packed") }

func (r *Repo) wrongNotAsked(id string) {
	r.moveIfAsked(id, "sent", "") // want unguarded-write "parcels.status"
}

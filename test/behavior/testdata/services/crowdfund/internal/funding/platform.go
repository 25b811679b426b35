package funding

import (
	"context"
	"errors"

	"example.com/crowdfund/internal/model"
	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

var ErrNotFound = errors.New("not found")

type Publisher interface {
	Fire(ctx context.Context, topic string, event any) error
}

type Platform struct {
	orm    *gorm.DB
	events Publisher
}

func NewPlatform(orm *gorm.DB, p Publisher) *Platform { return &Platform{orm: orm, events: p} }

func (p *Platform) Launch(ctx context.Context, id string) error {
	tx := p.orm.WithContext(ctx).Begin()
	if tx.Error != nil {
		return tx.Error
	}
	defer tx.Rollback()
	res := tx.Model(&model.Campaign{ID: id}).Where("phase = ?", "draft").Update("phase", "live")
	if res.Error != nil {
		return res.Error
	}
	if res.RowsAffected == 0 {
		return ErrNotFound
	}
	if err := tx.Commit().Error; err != nil {
		return err
	}
	return p.events.Fire(ctx, TopicCampaignLaunched, map[string]string{"campaign_id": id})
}

func (p *Platform) CountPledge(ctx context.Context, e PledgeCollected) error {
	return p.orm.WithContext(ctx).Transaction(func(tx *gorm.DB) error {
		var c model.Campaign
		if err := tx.Clauses(clause.Locking{Strength: "UPDATE"}).Take(&c, "id = ?", e.CampaignID).Error; err != nil {
			return err
		}
		c.Raised += e.Amount
		return tx.Save(&c).Error
	})
}

func (p *Platform) Match(ctx context.Context, e SponsorMatched) error {
	var rec model.EventRecord
	err := p.orm.WithContext(ctx).Where("event_id = ?", e.EventID).First(&rec).Error
	if err == nil {
		return nil
	}
	if !errors.Is(err, gorm.ErrRecordNotFound) {
		return err
	}
	if err := p.orm.WithContext(ctx).Model(&model.Campaign{ID: e.CampaignID}).UpdateColumn("matched", gorm.Expr("matched + ?", e.Amount)).Error; err != nil {
		return err
	}
	return p.orm.WithContext(ctx).Create(&model.EventRecord{EventID: e.EventID}).Error
}

func (p *Platform) Readdress(ctx context.Context, e BackerMoved) error {
	return p.orm.WithContext(ctx).Model(&model.Backer{ID: e.BackerID}).Updates(map[string]any{"address": e.Address, "revision": e.Revision}).Error
}

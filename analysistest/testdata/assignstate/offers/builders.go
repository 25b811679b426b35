package offers

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"gorm.io/gorm"
)

// Builders has updates that cannot take a condition on the final states.
type Builders struct {
	orm  *gorm.DB
	docs *mongo.Collection
}

type Bid struct{ ID, State string }

type BidChanged struct{ ID, State string }

//deliverylint:handler
func (b *Builders) WithOr(ctx context.Context, e BidChanged) {
	b.orm.Model(&Bid{}).Where("id = ?", e.ID).Or("parent = ?", e.ID).Update("state", e.State) // want unguarded
}

//deliverylint:handler
func (b *Builders) WithStruct(ctx context.Context, e BidChanged) {
	b.orm.Model(&Bid{}).Where("id = ?", e.ID).Updates(Bid{State: e.State}) // want unguarded
}

//deliverylint:handler
func (b *Builders) WithFieldName(ctx context.Context, e BidChanged) {
	b.orm.Model(&Bid{}).Where("id = ?", e.ID).Update("State", "started") // want unguarded
}

//deliverylint:handler
func (b *Builders) WithExpr(ctx context.Context, e BidChanged) {
	b.orm.Model(&Bid{}).Where("id = ?", e.ID).Updates(map[string]any{"state": e.State, "n": gorm.Expr("n + 1")}) // want unguarded
}

//deliverylint:handler
func (b *Builders) WithIncrement(ctx context.Context, e BidChanged) {
	b.docs.UpdateOne(ctx, bson.M{"_id": e.ID}, bson.M{"$set": bson.M{"state": "started"}, "$inc": bson.M{"n": 1}}) // want unguarded
}

//deliverylint:handler
func (b *Builders) WithOptions(ctx context.Context, e BidChanged) {
	b.docs.UpdateOne(ctx, bson.M{"_id": e.ID}, bson.M{"$set": bson.M{"state": "started"}}, nil) // want unguarded
}

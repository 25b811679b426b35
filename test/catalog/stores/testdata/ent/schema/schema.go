// Package schema is the input from which ent generates the package above it:
//
//	ent generate --feature sql/upsert,sql/modifier,sql/lock,sql/execquery ./schema
package schema

import (
	"entgo.io/ent"
	"entgo.io/ent/schema/field"
)

type Account struct{ ent.Schema }

func (Account) Fields() []ent.Field {
	return []ent.Field{field.String("id"), field.Int64("balance"), field.String("status"), field.Int64("version")}
}

type Payment struct{ ent.Schema }

func (Payment) Fields() []ent.Field {
	return []ent.Field{field.String("event_id").Optional().Unique(), field.Int64("amount")}
}

type ProcessedMessage struct{ ent.Schema }

func (ProcessedMessage) Fields() []ent.Field { return []ent.Field{field.String("id")} }

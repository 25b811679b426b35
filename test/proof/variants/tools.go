//go:build tools

// Package variants keeps the libraries that only its templates import in go.mod.
package variants

import (
	_ "github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	_ "github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/glebarez/sqlite"
	_ "go.mongodb.org/mongo-driver/mongo"
	_ "gorm.io/driver/mysql"
	_ "gorm.io/driver/postgres"
	_ "gorm.io/gorm"
)

//go:build tools

package behavior

// These imports keep the dependencies of the suites in go.mod.
import (
	_ "github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/jmoiron/sqlx"
	_ "github.com/riverqueue/river"
	_ "github.com/riverqueue/river/riverdriver/riverpgxv5"
	_ "github.com/segmentio/kafka-go"
	_ "gorm.io/driver/postgres"
	_ "gorm.io/gorm"
)

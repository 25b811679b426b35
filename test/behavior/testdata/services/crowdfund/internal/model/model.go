package model

import "time"

type Campaign struct {
	ID      string
	Phase   string
	Raised  int64
	Matched int64
}

type Backer struct {
	ID       string
	Address  string
	Revision int64
}

type EventRecord struct {
	EventID   string `gorm:"primaryKey"`
	CreatedAt time.Time
}

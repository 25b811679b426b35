package main

import "time"

type Booking struct {
	ID         string `gorm:"primaryKey"`
	Status     string
	FolioCents int64
}

type Room struct {
	ID        string `gorm:"primaryKey"`
	Condition string
}

type Deposit struct {
	ID        uint
	BookingID string
	Cents     int64
}

type HandledEvent struct {
	ID        string `gorm:"primaryKey"`
	CreatedAt time.Time
}

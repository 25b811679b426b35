package main

import "time"

const TopicGuestArrived = "hotel.guest_arrived"

type MinibarUsed struct {
	EventID   string `json:"event_id"`
	BookingID string `json:"booking_id"`
	Cents     int64  `json:"cents"`
}

type DepositPaid struct {
	EventID   string `json:"event_id"`
	BookingID string `json:"booking_id"`
	Cents     int64  `json:"cents"`
}

type RoomInspected struct {
	EventID     string    `json:"event_id"`
	RoomID      string    `json:"room_id"`
	Condition   string    `json:"condition"`
	InspectedAt time.Time `json:"inspected_at"`
}

package garage

import "time"

const TopicPermitIssued = "parking.permit_issued"

type CarEntered struct {
	EventID string `json:"event_id"`
	LotID   string `json:"lot_id"`
}

type MeterPaid struct {
	EventID string `json:"event_id"`
	LotID   string `json:"lot_id"`
	Cents   int64  `json:"cents"`
}

type GateReported struct {
	EventID    string    `json:"event_id"`
	GateID     string    `json:"gate_id"`
	Mode       string    `json:"mode"`
	ReportedAt time.Time `json:"reported_at"`
}

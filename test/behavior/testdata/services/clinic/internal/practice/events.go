package practice

import "time"

const TopicAppointmentConfirmed = "clinic.appointment_confirmed"

type VisitFinished struct {
	EventID   string `json:"event_id"`
	PatientID string `json:"patient_id"`
}

type LabCompleted struct {
	EventID   string `json:"event_id"`
	PatientID string `json:"patient_id"`
	Fee       int64  `json:"fee"`
}

type CoverageChanged struct {
	EventID     string    `json:"event_id"`
	PatientID   string    `json:"patient_id"`
	Insurer     string    `json:"insurer"`
	EffectiveAt time.Time `json:"effective_at"`
}

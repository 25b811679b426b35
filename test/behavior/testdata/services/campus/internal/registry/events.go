package registry

import "time"

const TopicApplicantAdmitted = "campus.applicant_admitted"

type CoursePassed struct {
	EventID   string `json:"event_id"`
	StudentID string `json:"student_id"`
	Credits   int64  `json:"credits"`
}

type GrantApproved struct {
	EventID   string `json:"event_id"`
	StudentID string `json:"student_id"`
	Amount    int64  `json:"amount"`
}

type MajorDeclared struct {
	EventID    string    `json:"event_id"`
	StudentID  string    `json:"student_id"`
	Major      string    `json:"major"`
	DeclaredAt time.Time `json:"declared_at"`
}

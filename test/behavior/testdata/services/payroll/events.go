package main

import "time"

const TopicRunApproved = "payroll.run_approved"

type ShiftWorked struct {
	EventID    string `json:"event_id"`
	EmployeeID string `json:"employee_id"`
	Minutes    int64  `json:"minutes"`
}

type LeaveTaken struct {
	EventID    string `json:"event_id"`
	EmployeeID string `json:"employee_id"`
	Days       int64  `json:"days"`
}

type ContractAmended struct {
	EventID    string    `json:"event_id"`
	EmployeeID string    `json:"employee_id"`
	Salary     int64     `json:"salary"`
	SignedAt   time.Time `json:"signed_at"`
}

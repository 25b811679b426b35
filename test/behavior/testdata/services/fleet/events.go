package main

const TopicVehicleRetired = "fleet.vehicle_retired"

type TripEnded struct {
	EventID   string `json:"event_id"`
	VehicleID string `json:"vehicle_id"`
	Km        int64  `json:"km"`
}

type TankFilled struct {
	EventID   string `json:"event_id"`
	VehicleID string `json:"vehicle_id"`
	Cents     int64  `json:"cents"`
}

type DriverAssigned struct {
	EventID   string `json:"event_id"`
	VehicleID string `json:"vehicle_id"`
	Driver    string `json:"driver"`
	Version   int64  `json:"version"`
}

CREATE TABLE bookings (
    id     text PRIMARY KEY,
    status text NOT NULL
);

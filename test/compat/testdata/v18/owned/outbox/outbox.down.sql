-- Unpublished messages are lost with the table.
DROP TABLE outbox_relay;
DROP TABLE outbox;

connector: {table: connector_outbox}
nightly: psql -c "DELETE FROM nightly_outbox WHERE sent_at IS NOT NULL"

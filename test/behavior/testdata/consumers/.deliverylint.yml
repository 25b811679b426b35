messages:
  example.com/services/env.Payload: {id: EventID, time: At}
tables:
  bookings: {columns: {status: {final: [cancelled]}}}
  rides: {columns: {status: {transitions: {confirmed: [cancelled]}}}}
  members: {columns: {last_paid_at: {increasing: true}}}
  parcels: {version: occurred_at}
  Shipment: {version: updated_at}
  Tour: {version: occurred_at}
  Trip: {version: occurred_at}
  entities: {version: upserted_at}
  stamped_parcels: {version: occurred_at}
  labelled_parcels: {version: occurred_at}
  sales: {columns: {status: {transitions: {paid: [shipped]}}}}
  bank_payments: {columns: {status: {transitions: {failed: [paid]}}}}
  card_payments: {columns: {status: {transitions: {pending: [failed], failed: [pending, paid], paid: [refunded]}}}}
  cash_payments: {columns: {status: {transitions: {pending: [failed], failed: [pending, paid], paid: [refunded]}}}}
  wallet_payments: {columns: {status: {transitions: {pending: [failed], failed: [pending, paid], paid: [refunded]}}}}
  tickets: {columns: {status: {transitions: {open: [paid], paid: [used]}}}}
rules:
  publishunconfirmed/*: warning
  publishunkeyed/*: warning
  outboxrelay/*: warning
  effectunkeyed/*: warning
  poisonretry/*: warning

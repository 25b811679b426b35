tables:
  "*": {columns: {parcel_status: {final: [cancelled, delivered]}, state: {final: [completed, cancelled]}}}
  bookings: {version: version, columns: {status: {final: [rejected]}}}
  bundles: {columns: {is_completed: {final: [true]}}}
  claims: {columns: {status: {final: [rejected]}}}
  invoices: {columns: {status: {final: [REFUNDED]}}}
  members: {columns: {last_paid_at: {increasing: true}}}
  parcels: {columns: {parcel_status: {final: [3]}}}
  payments: {columns: {status: {final: [refunded, reversed]}}}
  shipments: {}
  shops: {version: version}
  trips: {columns: {state: {final: [completed, cancelled]}}}
  badges: {version: revision}
  passes: {columns: {status: {transitions: {open: [paid, void], paid: [used]}}}}
  permits: {columns: {status: {transitions: {open: [paid, void], paid: [used]}}}}
  signs: {version: revision}
  doors: {columns: {status: {transitions: {open: [shut], shut: [open]}}}}
  bank_payments: {columns: {status: {transitions: {failed: [paid]}}}}
  card_payments: {columns: {status: {transitions: {pending: [failed], failed: [pending, paid], paid: [refunded]}}}}
  exact_offers: {version: changed_at}
  stamped_offers: {version: changed_at}
  rounded_offers: {version: changed_at}
  zoneless_offers: {version: changed_at}
  defaulted_offers: {version: changed_at}
  touched_offers: {version: changed_at}
  seeded_offers: {version: changed_at}
  listed_offers: {columns: {status: {final: [lapsed]}}}
  counter_offers: {columns: {status: {final: [collected]}}}
messages:
  example.org/testdata/assignstate/declared.Changed: {version: GetRevision, time: At}

tables:
  "*":
    columns:
      parcel_status: {final: [cancelled, delivered], transitions: {packed: [delivered]}}
      state: {final: [completed, cancelled], transitions: {started: [completed]}}
  bookings: {version: version, columns: {status: {final: [rejected], transitions: {pending: [rejected]}}}}
  bundles: {columns: {is_completed: {final: [true]}}}
  claims: {columns: {status: {final: [rejected], transitions: {open: [rejected]}}}}
  invoices: {columns: {status: {transitions: {PAYMENT_FAILED: [PAID], PAID: [REFUNDED]}}}}
  members: {columns: {last_paid_at: {increasing: true}}}
  parcels: {columns: {parcel_status: {transitions: {1: [2], 2: [3]}}}}
  payments: {columns: {status: {final: [refunded, reversed], transitions: {completed: [refunded]}}}}
  shipments: {}
  shops: {version: version}
  trips: {columns: {state: {final: [completed, cancelled], transitions: {started: [completed]}}}}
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
  listed_offers: {columns: {status: {transitions: {open: [lapsed]}}}}
  counter_offers: {columns: {status: {transitions: {open: [collected]}}}}
messages:
  example.org/testdata/assignstate/declared.Changed: {version: GetRevision, time: At}

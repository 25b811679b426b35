topics:
  presence: {delivery: best-effort, reason: clients poll}
  billing.metrics: {delivery: required, reason: invoices depend on it}

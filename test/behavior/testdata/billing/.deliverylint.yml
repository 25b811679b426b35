messages:
  example.com/billing/internal/domain.PaymentEvent: {id: EventID}

messages:
  github.com/deliverylint/deliverylint/proof.cancellation: {id: ID}

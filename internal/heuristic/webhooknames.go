package heuristic

// TellsOfPayment: a provider of payments notifies of one, and does so again until it is
// answered.
func TellsOfPayment(name, owner string) bool {
	return HasAny(name, "notif", "notify", "callback", "ipn") &&
		HasAny(name+owner, "pay", "midtrans", "xendit", "momo", "doku", "mollie", "stripe", "transaction", "deposit", "topup", "billing", "invoice")
}

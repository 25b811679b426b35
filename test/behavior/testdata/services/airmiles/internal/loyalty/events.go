package loyalty

const TopicVoucherRedeemed = "airmiles.voucher_redeemed"

type SegmentFlown struct {
	MemberID string `json:"member_id"`
	Distance int64  `json:"distance"`
}

type FlightDelayed struct {
	EventID  string `json:"-"`
	MemberID string `json:"member_id"`
}

type TierAssessed struct {
	MemberID string `json:"member_id"`
	Tier     string `json:"tier"`
	Sequence int64  `json:"sequence"`
}

package funding

const TopicCampaignLaunched = "crowdfund.campaign_launched"

type PledgeCollected struct {
	EventID    string `json:"event_id"`
	CampaignID string `json:"campaign_id"`
	Amount     int64  `json:"amount"`
}

type SponsorMatched struct {
	EventID    string `json:"event_id"`
	CampaignID string `json:"campaign_id"`
	Amount     int64  `json:"amount"`
}

type BackerMoved struct {
	EventID  string `json:"event_id"`
	BackerID string `json:"backer_id"`
	Address  string `json:"address"`
	Revision int64  `json:"revision"`
}

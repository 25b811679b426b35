package stock

const TopicPicklistPacked = "warehouse.picklist_packed"

type ItemSold struct {
	Sku      string `json:"sku"`
	Quantity int64  `json:"quantity"`
}

type GoodsReceived struct {
	EventID  string `json:"-"`
	Sku      string `json:"sku"`
	Quantity int64  `json:"quantity"`
}

type PriceChanged struct {
	Sku        string `json:"sku"`
	PriceCents int64  `json:"price_cents"`
	Revision   int64  `json:"revision"`
}

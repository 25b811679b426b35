doubtful: withhold

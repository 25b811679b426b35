doubtful: show

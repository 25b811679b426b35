module example.org/wired

go 1.24

module example.org/bays

go 1.24

module fuzzraft

go 1.21

module fuzzraft

go 1.27

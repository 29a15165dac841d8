module raftconformance/lab

go 1.27

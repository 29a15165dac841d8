module runner

go 1.22

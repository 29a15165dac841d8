module runner

go 1.27

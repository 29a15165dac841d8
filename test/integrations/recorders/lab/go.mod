module lab

go 1.27

// So that a seed given to math/rand counts.
godebug randseednop=0

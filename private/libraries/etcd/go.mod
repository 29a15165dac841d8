module raft-conformance/libraries/etcd

go 1.27

require (
	go.etcd.io/raft/v3 v3.7.0
	google.golang.org/protobuf v1.36.12
	raft-conformance/libraries/adapter v0.0.0
)

// This path also resolves from the copies of this module in build/libraries.
replace raft-conformance/libraries/adapter => ../../../private/libraries/adapter

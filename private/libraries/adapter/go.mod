module raft-conformance/libraries/adapter

go 1.27

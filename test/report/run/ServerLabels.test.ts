import { fc, testProp } from '@fast-check/ava'
import test from 'ava'
import { createLabeler, showLabelKey } from '../../../src/report/run/ServerLabels.ts'

for (const [names, labels] of [
  ['s1 s2 s10', 's1 s2 s10'],
  ['node1 node2 node3', 'node1 node2 node3'],
  ['node1 node2 node3 node4 node5 node6', '1 2 3 4 5 6'],
  ['192.168.10.11:7000 192.168.10.12:7000', '10.11 10.12'],
  ['localhost:7001 localhost:7002', '7001 7002'],
  ['[fd00::a]:2380 [fd00::b]:2380', '00::a 00::b'],
  ['raft-9.raft.default.svc:2380 raft-10.raft.default.svc:2380', '9 10'],
  ['8e9e05c52164694d 91bc3c398fb3c146', '8e9e05 91bc3c'],
  ['raftserveralpha raftserverbravo', 'ralpha rbravo'],
  ['europe-west-alpha europe-west-omega america-west-omega', '#1 #2 #3'],
] as const)
  test(`the servers ${names} are labeled ${labels}`, (t) => {
    const servers = names.split(' ')
    t.is(servers.map(createLabeler(servers)).join(' '), labels)
  })

const name = fc.string({ unit: fc.constantFrom('a', '1', '.', 'node', '𝒳'), minLength: 1 })

testProp(
  'labels are short and differ, and the key explains each one that is not the name',
  [fc.uniqueArray(name, { minLength: 1, maxLength: 13 })],
  (t, servers) => {
    const labels = servers.map(createLabeler(servers))
    t.is(new Set(labels).size, servers.length)
    t.true(labels.every(({ length }) => length > 0 && length <= 6))
    t.is(showLabelKey(servers).length, labels.filter((label, k) => label !== servers[k]).length)
  },
)

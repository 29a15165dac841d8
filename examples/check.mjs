/** Checks a Raft trace from JavaScript, as you would in your own test suite. */
import { checkTrace } from 'raft-conformance/check'

const log = [
  { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] },
  { server: 's1', action: 'Timeout', state: { currentTerm: 1, role: 'Candidate' } },
  { server: 's1', action: 'BecomeLeader', state: { role: 'Leader' } },
]
const { verdict, explanation } = await checkTrace(
  log.map((line) => JSON.stringify(line)).join('\n'),
)
if (verdict !== 'passed') console.log(explanation)

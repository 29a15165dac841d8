/** The TypeScript version of voter.py. */
import { argv, kill, pid } from 'node:process'
import { openRecorder, startRun } from '../../../../integrations/recorders/typescript/raftTrace.ts'

const [candidate = '', note] = argv.slice(2)
const servers = ['s3', 's2', 's1']

const other = openRecorder(candidate, servers, { note })
other.record({ action: 'Timeout' })
other.flush()

const trace = openRecorder('s2', servers)
if (trace.restarted) trace.record({ action: 'Restart', state: { currentTerm: 1, votedFor: null } })

// At the end of each step: persist the state, record, flush, and then send messages.
const message = { type: 'RequestVoteRequest', source: candidate, dest: 's2', term: 1 }
trace.record({ action: 'HandleRequestVoteRequest', message, state: { votedFor: candidate } })
trace.flush()

trace.record({ note: 'lost in the crash' })
if (trace.on && !trace.restarted) kill(pid, 'SIGKILL')
trace.close()

for (let k = 0; k < 2; k++) {
  startRun('a test')
  openRecorder('n:/_1', servers).close()
}

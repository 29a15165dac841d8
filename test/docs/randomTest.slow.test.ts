/** Runs the random test that docs/check/instrument.md shows, on the toy Raft with planted bugs. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkTrace } from '../../src/report/checkTrace.ts'

const TOY = readFileSync('examples/toy/raft.py', 'utf8')
const SEEDS = [1, 2, 3, 4, 5]

const checkToy = (program: string, seed: number) =>
  checkTrace(execFileSync('python3', ['-c', program, `--seed=${seed}`], { encoding: 'utf8' }))

const BUGS = {
  'a vote that is not persisted': {
    correct: 'def restart(self):',
    faulty: 'def restart(self):\n        self.votedFor = None',
    finding: 'Restart.votedFor-cleared',
  },
  'a vote for a longer but older log': {
    correct: '(m["lastLogTerm"], m["lastLogIndex"]) >= last',
    faulty: '((m["lastLogTerm"], m["lastLogIndex"]) >= last or m["lastLogIndex"] > last[1])',
    finding: 'ElectionRestriction',
  },
  'a conflicting entry that is kept': {
    correct: ' or self.log[k] != entry',
    faulty: '',
    finding: 'LogMatching',
  },
  'a delayed request that truncates the log': {
    correct: 'match = before + len(entries)',
    faulty: 'match, self.log = before + len(entries), self.log[:before]',
    finding: 'AcknowledgedEntriesKept',
  },
  'a reelected leader that keeps matchIndex': {
    correct: '{peer: 0 for peer in self.peers}',
    faulty: 'getattr(self, "matchIndex", {peer: 0 for peer in self.peers})',
    finding: 'matchIndex-higher',
  },
  'an entry from an earlier term that is committed by counting': {
    correct: 'self.has_bug or',
    faulty: 'True or',
    finding: 'CommitOwnTerm',
  },
}

test('the correct toy passes the random test', async (t) => {
  for (const seed of SEEDS) {
    const { verdict, explanation } = await checkToy(TOY, seed)
    t.is(verdict, 'passed', explanation)
  }
})

for (const [bug, { correct, faulty, finding }] of Object.entries(BUGS))
  test(`the random test finds ${bug}`, async (t) => {
    let report = ''
    for (const seed of SEEDS) {
      report = (await checkToy(TOY.replace(correct, faulty), seed)).explanation
      if (report.includes(finding)) break
    }
    t.true(report.includes(finding), report)
    t.notRegex(report, /logging mistake/)
  })

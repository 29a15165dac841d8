import test from 'ava'
import { uncheckedRun } from '../../src/fuzz/AdapterRun.ts'
import { addRun, emptyTotals } from '../../src/fuzz/RunTotals.ts'
import { FORMAT, VERSION } from '../../src/trace/RaftTrace.ts'
import { checkedRunOf } from '../check/TestTraces.ts'

test('a run that shows too little does not count as monitored, even with a waived violation', async (t) => {
  const { header, safety, conformance } = await checkedRunOf([
    { format: FORMAT, version: VERSION, servers: ['s1'], options: [], waive: ['TermMonotonicity'] },
    { server: 's1', state: { currentTerm: 2, commitIndex: 1 } },
    { server: 's1', action: 'Timeout', state: { currentTerm: 1, commitIndex: 2 } },
  ])
  const totals = emptyTotals()
  const results = { safety, ...(conformance && { conformance }) }
  addRun(totals, { ...uncheckedRun(header, []), results })
  t.like(totals, { runs: 1, monitored: 0, waived: { TermMonotonicity: 1 } })
})

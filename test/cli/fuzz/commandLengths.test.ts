/** Tests that the search varies the length of its commands, and that a report shows it only where it matters. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { mapMessages, mapStep } from '../../../scripts/mutants/Patch.ts'
import { MAX_COMMAND_LENGTH } from '../../../src/fuzz/CommandPadding.ts'
import type { Entry } from '../../../src/raft/Log.ts'
import { AppendEntries } from '../../../src/raft/LogReplication.ts'
import type { AdapterEvent } from '../../fuzz/coreAdapter.ts'
import { slowTest } from '../../Sweep.ts'
import { basic, firstIn, fuzzOn, type Responder, savedRun, searchOnly } from './fuzzOn.ts'

const commandIn = (line: string): string | undefined =>
  (JSON.parse(line) as { event?: AdapterEvent }).event?.args?.v

const isLarge = (entry: Entry): boolean => JSON.stringify(entry).length > 50

/** Returns a leader that skips an entry that does not fit in a batch, instead of ending the batch there. */
const skippingLargeEntries = (): Responder =>
  basic({
    rules: {
      AppendEntries: mapStep(AppendEntries, (step) =>
        mapMessages(step, (m) =>
          m.type === 'AppendEntriesRequest'
            ? { ...m, entries: m.entries.filter((entry, k) => k === 0 || !isLarge(entry)) }
            : m,
        ),
      ),
    },
  })

test('the longest command has the length that the protocol page states', async (t) => {
  const core = basic()
  const lengths = new Set<number>()
  const measuring: Responder = (line) => {
    lengths.add(commandIn(line)?.length ?? 0)
    return core(line)
  }
  t.like(await fuzzOn(measuring, searchOnly(3)), { code: 0 })
  t.is(Math.max(...lengths), MAX_COMMAND_LENGTH)
  const page = readFileSync('docs/reference/adapter-protocol.md', 'utf8')
  t.true(page.includes(`at most ${MAX_COMMAND_LENGTH} ASCII characters`))
})

test('a batch that skips a large entry is found, and only that entry stays large', async (t) => {
  const { code, stdout, files } = await fuzzOn(skippingLargeEntries(), firstIn(20))
  t.is(code, 1)
  t.is(stdout.match(/ClientRequest v\d+ \(length \d+\)/g)?.length, 1, stdout)
  t.like(await fuzzOn(skippingLargeEntries(), ['run.ndjson'], savedRun(files)), { code: 1 })
})

slowTest('a finding that does not depend on the length of a command has no padding', async (t) => {
  const core = basic()
  let isPadded = false
  const crashing: Responder = (line) => {
    isPadded ||= line.includes('__')
    const response = core(line)
    if (isPadded && /"commitIndex":[4-9]/.test(response)) throw new Error('panic')
    return response
  }
  const { code, stdout, files } = await fuzzOn(crashing, firstIn(20))
  t.is(code, 1)
  t.notRegex(stdout + savedRun(files)['run.ndjson'], /__|length \d/)
})

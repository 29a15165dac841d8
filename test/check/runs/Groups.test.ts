import test from 'ava'
import * as E from 'fp-ts/lib/Either.js'
import { checkRuns } from '../../../src/check/runs/checkRuns.ts'
import { createGroupSelector, splitIntoGroups } from '../../../src/check/runs/Groups.ts'
import type { RunFiles } from '../../../src/check/runs/PerServerRun.ts'
import { openSource, textSource } from '../../../src/check/runs/TraceSources.ts'
import type { TraceHeader } from '../../../src/trace/RaftTrace.ts'

const header: TraceHeader = { format: 'raft-trace', version: 1, servers: ['s1'] }

/** Returns a file with one line for each name in `groups` and a torn last line, and counts its reads. */
const fileOf = (groups: readonly string[]) => {
  const lines = groups.map((group) => ({ group, server: 's1', action: 'Restart' }))
  const text = [header, ...lines].map((line) => `${JSON.stringify(line)}\n`).join('')
  const { file, open } = textSource('run.ndjson', `${text}{"gro`)
  let reads = 0
  const counted = () => {
    reads++
    return open()
  }
  return { source: { file, open: counted }, reads: () => reads }
}

const namesOf = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, k) => `g${k + 1}`)

test('the number of passes over a file does not depend on the number of groups', async (t) => {
  const passesFor = async (groups: number): Promise<number> => {
    const { source, reads } = fileOf(namesOf(groups))
    const runs = await checkRuns([source], { safetyOnly: true })
    for (const { check } of E.isRight(runs) ? runs.right : []) t.true(E.isRight(await check()))
    return reads()
  }
  t.is(await passesFor(30), await passesFor(1))
})

for (const [maxSize, passes, title] of [
  [Infinity, 1, 'one pass reads all groups if they fit in memory'],
  [2000, 3, 'each pass reads as many groups as fit in memory'],
  [0, 12, 'a group that does not fit in memory is streamed'],
] as const)
  test(title, async (t) => {
    const names = namesOf(12)
    const groups = [...names.toReversed(), ...names, ...names]
    const { source, reads } = fileOf(groups)
    const run: RunFiles = { name: source.file, header, files: [{ source }] }
    const whole = { name: run.name, run: E.right(run) }
    const runs = await splitIntoGroups(whole, createGroupSelector(), maxSize)
    const readsToSplit = reads()
    t.is(runs.length, names.length)
    for (const { group: name, files } of runs.flatMap((each) =>
      E.isRight(each.run) ? [each.run.right] : [],
    )) {
      const opened = await openSource(files[0].source)
      const numbers: number[] = []
      for await (const batch of E.isRight(opened) ? opened.right.batches : []) {
        const { lines = [], tornLine } = E.isRight(batch) ? batch.right : {}
        numbers.push(...lines.map(({ number }) => number), ...(tornLine ? [tornLine] : []))
      }
      const expected = groups.flatMap((group, k) => (group === name ? [k + 2] : []))
      t.deepEqual(numbers, [...expected, groups.length + 2])
    }
    t.is(reads() - readsToSplit, passes)
  })

test('only the top-level field names a group', async (t) => {
  const lines = [
    header,
    { server: 's1', note: { a: 1, group: 'nested' }, group: 'last' },
    { server: 's1', note: ',"group":"quoted"', group: 'a"b' },
    { server: 's1', group: 'first', note: { group: 'nested' } },
  ]
  const text = lines.map((line) => JSON.stringify(line)).join('\n')
  const runs = await checkRuns([textSource('run', text)])
  t.deepEqual(E.isRight(runs) && runs.right.map(({ run }) => run?.group), ['a"b', 'first', 'last'])
})

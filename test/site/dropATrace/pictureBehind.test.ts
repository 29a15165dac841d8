/** What a trace that diverges looks like, line by line. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { pictureBehind } from '../../../docs/site/dropATrace/pictureBehind.ts'
import { check } from '../../../docs/site/engine/check.ts'
import type { Picture } from '../../../docs/site/playground/Picture.ts'
import type { Explained } from '../../../src/check/Recent.ts'

const checked = async (name: string, text: string): Promise<Explained> => {
  const [run] = await check([{ name, text }])
  if (run?.recent === undefined) throw new Error(run?.text)
  return run.recent
}

/** Each server as `s1 leader 3: 1x 2y`, with a star behind what is committed. */
const facesIn = ({ faces }: Picture<unknown>): readonly string[] =>
  [...faces].map(([id, { does, term, log }]) => {
    const boxes = log.map(({ entry, fate }) => {
      const value = entry !== null && 'value' in entry ? entry.value : ''
      return `${entry?.term ?? '?'}${value ?? ''}${fate === 'committed' ? '*' : ''}`
    })
    return `${id} ${does} ${term ?? '?'}: ${boxes.join(' ')}`
  })

const messagesIn = ({ parcels }: Picture<unknown>): readonly string[] =>
  parcels.map(({ says }) => says)

test('a trace that diverges is seen up to the line that no step explains', async (t) => {
  const file = 'old-term-committed.ndjson'
  const recent = await checked(file, readFileSync(`traces/examples/${file}`, 'utf8'))
  const last = recent.steps.length - 1
  t.deepEqual(facesIn(pictureBehind(recent, last)), [
    's1 leader 3: 1x',
    's2 leader 2: 2y',
    's3 follower 3: 1x',
  ])
  t.deepEqual(messagesIn(pictureBehind(recent, last)), [])
  t.deepEqual(facesIn(pictureBehind(recent, last - 2)).at(-1), 's3 follower 3: 1x')
  t.deepEqual(messagesIn(pictureBehind(recent, last - 2)), [
    's1 → s3: AppendEntries, term 3, from the start, entry 1 [1:x], commit 0',
    's3 → s1: entries match up to 1, term 3',
  ])
  t.deepEqual(facesIn(pictureBehind(recent, last - 3)).at(-1), 's3 follower 3: ')
  t.deepEqual(
    recent.conjuncts(last, 0).flatMap(({ holds, text }) => (holds ? [] : [text])),
    ['TermAt(i, N) = currentTerm[i]'],
  )
})

const lines = (...given: readonly object[]): string =>
  given.map((line) => `${JSON.stringify(line)}\n`).join('')

test('what a trace does not tell is not known', async (t) => {
  const header = { format: 'raft-trace', version: 1, servers: ['s1', 's2', 's3'] }
  const vote = { type: 'RequestVoteResponse', source: 's2', dest: 's1', term: 1, voteGranted: true }
  const recent = await checked(
    'little.ndjson',
    lines(
      header,
      { server: 's1', action: 'Timeout' },
      { server: 's2', action: 'HandleRequestVoteRequest', message: { source: 's1' } },
      { server: 's1', message: vote, state: { role: 'Leader' } },
      { server: 's1', action: 'ClientRequest' },
      { server: 's1' },
      { server: 's3', action: 'HandleAppendEntriesResponse', message: { source: 's2' } },
    ),
  )
  t.deepEqual(facesIn(pictureBehind(recent, 3)).at(0), 's1 leader 1: 1?')
  t.is(facesIn(pictureBehind(recent, 4))[0], 's1 ? 1: 1? ?')
  t.deepEqual(messagesIn(pictureBehind(recent, 5)), [
    's2 → s3: AppendEntriesResponse, of which not all is known',
  ])
})

/** Tests that a saved run is exact and small. */
import test from 'ava'
import { coreAdapter } from '../../adapter/coreAdapter.ts'
import { fuzzOn, type Responder, searchOnly } from './fuzzOn.ts'

const SAVE = ['--save', 'run.ndjson']

interface NotedMessage {
  readonly type: string
  readonly note?: { readonly copy: number }
}

/** Numbers equal requests in their notes, and panics if a request arrives before an earlier copy. */
const panicsOnOvertaking = (): Responder => {
  const core = coreAdapter({ grain: 'step', options: [] })
  const sent = new Map<string, number>()
  const delivered = new Set<string>()
  const keyOf = (message: NotedMessage) => JSON.stringify({ ...message, note: undefined })
  const numbered = (message: NotedMessage): NotedMessage => {
    const copy = (sent.get(keyOf(message)) ?? 0) + 1
    sent.set(keyOf(message), copy)
    return message.type === 'AppendEntriesRequest' ? { ...message, note: { copy } } : message
  }
  return (line) => {
    const { event } = JSON.parse(line) as { event?: { message?: NotedMessage } }
    if (event === undefined) for (const each of [sent, delivered]) each.clear()
    if (event?.message?.note) {
      if (event.message.note.copy > 1 && !delivered.has(keyOf(event.message)))
        throw new Error('overtaken')
      delivered.add(keyOf(event.message))
    }
    const response = JSON.parse(core(line)) as { sent?: readonly NotedMessage[] }
    return JSON.stringify({ ...response, sent: response.sent?.map(numbered) })
  }
}

test('a saved run tells apart messages that differ only in their notes', async (t) => {
  const { stdout, files } = await fuzzOn(panicsOnOvertaking(), [...searchOnly(20), ...SAVE])
  t.regex(stdout, /crash: Error: overtaken\n[^]*shrunk from \d+ to \d events/)
  const saved = files.get('run.ndjson') ?? ''
  const replay = (text: string) =>
    fuzzOn(panicsOnOvertaking(), ['run.ndjson'], { 'run.ndjson': text })
  t.regex((await replay(saved)).stdout, /crash: Error: overtaken/)
  t.regex((await replay(saved.replaceAll('newerCopies', 'other'))).stdout, /no bug found/)
})

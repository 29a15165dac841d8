/** Our own core, right or wrong, as the gallery tries it. */
import type { Subject } from '../../../src/adapter/gallery/Bug.ts'
import { type Answer, giveUp } from '../../../src/adapter/gallery/Cluster.ts'
import { contradictionIn } from '../../../src/raft/Combination.ts'
import { configurationUpTo } from '../../../src/raft/ServerConfiguration.ts'
import { type Envelope, initText, inputText, type Ready } from '../../../src/trace/Adapter.ts'
import { coreAdapter, type CoreAdapter } from '../coreAdapter.ts'
import type { OptionName } from '../../../src/trace/RaftTrace.ts'

/** @param always options that it has, whatever is asked for */
export const coreSubject = (
  core: Partial<CoreAdapter> = {},
  always: readonly OptionName[] = [],
): Subject => {
  const answer = coreAdapter({
    grain: 'step',
    waitsFor: ['ApplyEntry'],
    executes: true,
    show: (state, s) => ({ ...state, configuration: configurationUpTo(s, s.log.length) }),
    ...core,
  })
  return {
    begin: (cluster) => {
      const options = [...new Set([...cluster.options, ...always])]
      const refused = contradictionIn(options)
      return Promise.resolve(
        refused === undefined
          ? { ...(JSON.parse(answer(initText({ ...cluster, options }))) as Ready), options }
          : { refused },
      )
    },
    ask: (input) => {
      try {
        const { sent, ...rest } = JSON.parse(answer(inputText(input))) as {
          sent?: Envelope['message'][]
        }
        return Promise.resolve({
          ...rest,
          ...(sent && { sent: sent.map((message) => ({ message })) }),
        } as Answer)
      } catch (error) {
        return giveUp(`it panics: ${String(error)}`)
      }
    },
  }
}

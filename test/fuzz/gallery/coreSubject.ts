/** Connects the core, with or without injected bugs, to the bug gallery. */
import type { OptionName } from '../../../src/raft/Constants.ts'
import { gallery } from '../../../src/fuzz/gallery/Gallery.ts'
import {
  type GalleryBug,
  type GalleryFinding,
  type GallerySubject,
  createMasking,
  findBug,
} from '../../../src/fuzz/gallery/GalleryBug.ts'
import { abortRun } from '../../../src/fuzz/gallery/GalleryCluster.ts'
import { findOptionConflict } from '../../../src/raft/OptionConflicts.ts'
import { configurationUpTo } from '../../../src/raft/ServerConfiguration.ts'
import {
  type AdapterEnvelope,
  type EventResponse,
  initText,
  inputText,
  type ReadyResponse,
} from '../../../src/trace/Adapter.ts'
import { answeringClients } from '../../../scripts/mutants/faultyApplications.ts'
import { coreAdapter, type CoreAdapterOptions } from '../coreAdapter.ts'

/**
 * Returns a gallery subject that runs the core in this process.
 *
 * @param always Options to enable in addition to those that a run requests.
 */
export const coreSubject = (
  core: Partial<CoreAdapterOptions> = {},
  always: readonly OptionName[] = [],
): GallerySubject => {
  const respond = coreAdapter({
    grain: 'step',
    waitsFor: ['ApplyEntry'],
    executes: true,
    reportsReads: true,
    application: answeringClients(),
    show: (state, s) => ({ ...state, configuration: configurationUpTo(s, s.log.length) }),
    ...core,
  })
  return {
    begin: (cluster) => {
      const options = [...new Set([...cluster.options, ...always])]
      const refused = findOptionConflict(options)
      return Promise.resolve(
        refused === undefined
          ? {
              ...(JSON.parse(respond(initText({ ...cluster, options }))) as ReadyResponse),
              options,
            }
          : { refused },
      )
    },
    ask: (input) => {
      try {
        const { sent, ...rest } = JSON.parse(respond(inputText(input))) as {
          sent?: (AdapterEnvelope['message'] & { note?: unknown })[]
        }
        // Only a forwarding message has a note.
        const envelopes = sent?.map(({ note, ...message }) =>
          note === undefined ? { message } : { message: { dest: message.dest }, note },
        )
        return Promise.resolve({ ...rest, ...(sent && { sent: envelopes }) } as EventResponse)
      } catch (error) {
        return abortRun(`the core threw an exception: ${String(error)}`)
      }
    },
  }
}

/** Returns the findings of the given gallery tests. */
export const findingsOf = async (bugs: readonly GalleryBug[], subject: GallerySubject) => {
  const findings: GalleryFinding[] = []
  const mask = createMasking(bugs)
  for (const bug of bugs) findings.push(mask(await findBug(bug, subject)))
  return findings
}

/** Returns a finding's verdict, or the reason why its test did not run. */
export const outcomeOf = (finding: GalleryFinding): string =>
  'why' in finding ? finding.why : finding.verdict

/** Returns the outcomes of the named tests, in the order of the gallery. */
export const outcomesFor = async (subject: GallerySubject, ...names: string[]) => {
  const tests = gallery.filter(({ name }) => names.includes(name))
  return (await findingsOf(tests, subject)).map(outcomeOf)
}

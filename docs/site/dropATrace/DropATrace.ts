/** A drop zone that checks trace files in the browser and displays the results. */
import { defineComponent, h, nextTick, onUnmounted, ref, shallowRef, type VNode } from 'vue'
import { abbreviate, count, plural } from '../../../src/report/Format.ts'
import type { CheckProgress, DisplayedCheck } from '../worker/check.ts'
import { cancelCheck, check, type SerializedRun } from '../worker/Client.ts'
import type { DroppedEntry } from '../worker/DroppedFiles.ts'
import type { AdviceButton } from './Advice.ts'
import { renderResults } from './Results.ts'
import { chosenEntries, useDrops } from './useDrops.ts'
import './dropATrace.css'

type Entries = Promise<readonly DroppedEntry[]>

/**
 * Loads a sample trace that violates a safety rule, for visitors who have no trace of their own.
 */
const loadExample = async (): Entries => {
  const { default: text } = await import('../../../traces/examples/old-term-committed.ndjson?raw')
  return [{ path: 'old-term-committed.ndjson', blob: new Blob([text]) }]
}

/** The files of one check, and the advice that the user has followed for them. */
interface Job {
  readonly entries: Entries
  readonly followed: readonly AdviceButton[]
}

/** The page shows one phase at a time, so that an old verdict never stays beside new files. */
type Phase =
  | { readonly name: 'idle'; readonly status: string }
  | { readonly name: 'checking'; readonly status: string; readonly progress?: CheckProgress }
  | { readonly name: 'done'; readonly job: Job; readonly results: DisplayedCheck<SerializedRun> }

const showProgress = ({ runs, finishedRuns, events, merged }: CheckProgress): string =>
  [
    ...(runs > 1 ? [`run ${count(finishedRuns + 1)} of ${count(runs)}`] : []),
    `${plural(events, 'event')} read`,
    ...(merged > 0 ? [`${count(merged)} merged`] : []),
  ].join(', ')

const MAX_NAMES_CHARS = 120

const showNames = (entries: readonly DroppedEntry[]): string =>
  abbreviate(
    [...new Set(entries.map(({ path }) => path.split('/')[0]))].join(', '),
    MAX_NAMES_CHARS,
  )

const button = (label: string, onClick: () => void): VNode =>
  h('button', { type: 'button', onClick }, label)

const renderProgress = (progress: CheckProgress | undefined, cancel: () => void): VNode =>
  h('div', { class: 'checking' }, [
    h('progress', {
      'aria-label': 'Progress of the check',
      // The length of a single run is unknown until its end.
      ...(progress && progress.runs > 1 && { value: progress.finishedRuns / progress.runs }),
    }),
    button('Cancel', cancel),
    h('span', progress && showProgress(progress)),
  ])

/** Starts a check of the files that the user has chosen in a file input. */
const onChoice =
  (start: (entries: Entries) => void) =>
  ({ target }: Event): void => {
    const input = target as HTMLInputElement
    if (input.files?.length) start(Promise.resolve(chosenEntries(input.files)))
    // Otherwise, choosing the same file again fires no event, and the old verdict stays.
    input.value = ''
  }

const renderChoices = (start: (entries: Entries) => void): VNode =>
  h('div', { class: 'area' }, [
    h('span', 'Drop trace files or a folder anywhere on this page.'),
    h('label', [
      'Choose files',
      h('input', { type: 'file', multiple: true, onChange: onChoice(start) }),
    ]),
    // A browser's dialog offers either files or a folder.
    button('Choose a folder', () => {
      const settings = { type: 'file', webkitdirectory: true, onchange: onChoice(start) }
      Object.assign(document.createElement('input'), settings).click()
    }),
    button('Try an example', () => {
      start(loadExample())
    }),
  ])

/** Outlives the component, so that the result is still there when the user returns from another page. */
const phase = shallowRef<Phase>({ name: 'idle', status: '' })

const CANCELED = 'The check was canceled.'

/** Runs one check at a time. `reveal` is called after a check has started or ended. */
const useCheck = (reveal: () => void) => {
  let current: Job | undefined
  const stop = (status: string): void => {
    current = undefined
    cancelCheck()
    phase.value = { name: 'idle', status }
  }
  const run = async (job: Job): Promise<void> => {
    stop('')
    current = job
    phase.value = { name: 'checking', status: 'Reading the files…' }
    void nextTick(reveal)
    try {
      const entries = await job.entries
      if (job !== current) return
      const status = `Checking ${showNames(entries)}…`
      phase.value = { name: 'checking', status }
      const remedies = job.followed.map(({ remedy }) => remedy)
      const results = await check({ entries, remedies }, (progress) => {
        phase.value = { name: 'checking', status, progress }
      })
      phase.value = { name: 'done', job, results }
      await nextTick(reveal)
    } catch (error) {
      if (job === current) stop(`Could not check the files: ${String(error)}`)
    }
  }
  onUnmounted(() => {
    // The playground needs the same worker.
    if (phase.value.name === 'checking') stop(CANCELED)
  })
  return { run, stop }
}

export const dropATrace = defineComponent(() => {
  const output = ref<HTMLElement>()
  const { run, stop } = useCheck(() => {
    output.value?.scrollIntoView({ block: phase.value.name === 'done' ? 'start' : 'nearest' })
    // The button that started the check may be gone, and the focus with it.
    output.value?.focus({ preventScroll: true })
  })
  const start = (entries: Entries): void => void run({ entries, followed: [] })
  const isDragging = useDrops(start)
  const content = (now: Phase): readonly (VNode | false)[] => {
    if (now.name === 'idle') return []
    if (now.name === 'checking')
      return [
        renderProgress(now.progress, () => {
          stop(CANCELED)
        }),
      ]
    const { entries, followed } = now.job
    const labels = followed.map(({ label }) => label).join('; ')
    return [
      followed.length > 0 &&
        h('p', { class: 'options' }, [
          `You chose to ${labels}. `,
          button('Undo', () => void run({ entries, followed: followed.slice(0, -1) })),
        ]),
      ...renderResults(now.results, (more) => void run({ entries, followed: [...followed, more] })),
    ]
  }
  return () => {
    const now = phase.value
    return h('div', { class: 'drop-a-trace' }, [
      renderChoices(start),
      isDragging.value && h('div', { class: 'drop-target' }, 'Drop to check'),
      h('div', { ref: output, class: 'results', tabindex: -1 }, [
        h('p', { role: 'status' }, now.name === 'done' ? '' : now.status),
        ...content(now),
      ]),
    ])
  }
})

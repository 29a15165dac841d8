/** A drop zone that checks trace files in the browser and displays the results. */
import { defineComponent, h, nextTick, ref, shallowRef, type VNode } from 'vue'
import type { FalseCondition } from '../../../src/report/run/FalseCondition.ts'
import { check, type SerializedRun, type TextFile } from '../worker/Client.ts'
import { type TraceFinding, findingsOf, type Paragraph } from './Findings.ts'
import { RunView } from './RunView.ts'
import './dropATrace.css'

/**
 * Loads a sample trace that violates a safety rule, for visitors who have no trace of their own.
 */
const loadExample = async (): Promise<readonly TextFile[]> => {
  const { default: text } = await import('../../../traces/examples/old-term-committed.ndjson?raw')
  return [{ name: 'old-term-committed.ndjson', text }]
}

const readFiles = (files: FileList): Promise<readonly TextFile[]> =>
  Promise.all(Array.from(files, async (file) => ({ name: file.name, text: await file.text() })))

const ICONS = { passed: '✓', failed: '✕', unusable: '✕', inconclusive: '?' } as const

const renderParagraph = ({ text, items }: Paragraph): readonly (VNode | null)[] => [
  h('p', text),
  items.length === 0
    ? null
    : h(
        'ul',
        items.map((item) => h('li', item)),
      ),
]

const renderCondition = ({ text, values, error }: FalseCondition): VNode =>
  h('div', { class: 'false-condition' }, [
    h('div', [h('b', text), error === undefined ? ' is false' : ` cannot be evaluated: ${error}`]),
    ...values.map((value) => h('span', `${value.text} = ${value.shown}`)),
  ])

const renderFinding = (
  { verdict, location, headline, paragraphs }: TraceFinding,
  conditions: readonly FalseCondition[],
): VNode =>
  h('div', { class: ['finding', verdict] }, [
    h('header', [
      h('h2', [
        h('span', { 'aria-hidden': 'true' }, `${ICONS[verdict]} `),
        headline.charAt(0).toUpperCase() + headline.slice(1),
      ]),
      h('span', { class: 'location' }, location),
    ]),
    ...conditions.map(renderCondition),
    ...paragraphs.flatMap(renderParagraph),
  ])

const renderRun = (
  { file, sections, conditions = [], notes, recent, report }: SerializedRun,
  run: number,
): VNode =>
  h('section', { key: file }, [
    ...findingsOf(sections).map((finding, k) => renderFinding(finding, k === 0 ? conditions : [])),
    ...notes.map((note) => h('p', note)),
    recent && recent.steps.length > 0 ? h(RunView, { recent, run }) : null,
    report === undefined
      ? null
      : h('details', [h('summary', 'Terminal report (check --verbose)'), h('pre', report)]),
  ])

export const dropATrace = defineComponent(() => {
  const runs = shallowRef<readonly SerializedRun[]>([])
  const status = ref('')
  const isDraggedOver = ref(false)
  const results = ref<HTMLElement>()
  let latest: unknown
  const checkFiles = async (pendingFiles: Promise<readonly TextFile[]>): Promise<void> => {
    latest = pendingFiles
    runs.value = []
    try {
      const files = await pendingFiles
      if (pendingFiles !== latest) return
      status.value = `Checking ${files.map(({ name }) => name).join(', ')}…`
      const checked = await check(files)
      // Discard this result if the user dropped other files while the check was running.
      if (pendingFiles !== latest) return
      runs.value = checked
      status.value = ''
      await nextTick()
      results.value?.scrollIntoView()
    } catch (error) {
      if (pendingFiles === latest) status.value = `Could not check the files: ${String(error)}`
    }
  }
  const onFiles = (files: FileList | null | undefined): void => {
    if (files && files.length > 0) void checkFiles(readFiles(files))
  }
  const dropZone = (): VNode =>
    h(
      'div',
      {
        class: ['area', { over: isDraggedOver.value }],
        onDragover: (event: DragEvent) => {
          event.preventDefault()
          isDraggedOver.value = true
        },
        onDragleave: () => (isDraggedOver.value = false),
        onDrop: (event: DragEvent) => {
          event.preventDefault()
          isDraggedOver.value = false
          onFiles(event.dataTransfer?.files)
        },
      },
      [
        h('label', [
          'Drop trace files here, or choose them: ',
          h('input', {
            type: 'file',
            multiple: true,
            onChange: ({ target }: Event) => {
              const input = target as HTMLInputElement
              onFiles(input.files)
              // Otherwise, choosing the same file again fires no event, and the old verdict stays.
              input.value = ''
            },
          }),
        ]),
        h(
          'button',
          { type: 'button', onClick: () => void checkFiles(loadExample()) },
          'Try an example',
        ),
      ],
    )
  return () =>
    h('div', { class: 'drop-a-trace' }, [
      dropZone(),
      h('p', { role: 'status' }, status.value),
      h('div', { ref: results, class: 'results' }, runs.value.map(renderRun)),
    ])
})

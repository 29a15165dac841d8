/** Files that are dropped or chosen are checked there and then. */
import { defineComponent, h, nextTick, ref, shallowRef, type VNode } from 'vue'
import { check, type ShownRun, type TextFile } from '../engine/Engine.ts'
import { RunView } from './RunView.ts'
import './dropATrace.css'

/** One that diverges, for who has none at hand. */
const example = async (): Promise<readonly TextFile[]> => {
  const { default: text } = await import('../../../traces/examples/old-term-committed.ndjson?raw')
  return [{ name: 'old-term-committed.ndjson', text }]
}

const textsOf = (files: FileList): Promise<readonly TextFile[]> =>
  Promise.all(Array.from(files, async (file) => ({ name: file.name, text: await file.text() })))

const shownRun = ({ file, verdict, text, recent, compared }: ShownRun, run: number): VNode => {
  const [headline = '', ...rest] = text.trimEnd().split('\n')
  return h('section', { key: file }, [
    h('h2', { class: verdict }, headline),
    rest.length === 0 ? null : h('pre', rest.join('\n')),
    recent && recent.steps.length > 0 ? h(RunView, { recent, run }) : null,
    compared === undefined
      ? null
      : h('details', [h('summary', 'What was compared, and what was not'), h('pre', compared)]),
  ])
}

export const dropATrace = defineComponent(() => {
  const runs = shallowRef<readonly ShownRun[]>([])
  const status = ref('')
  const isOver = ref(false)
  const results = ref<HTMLElement>()
  let latest: unknown
  const judge = async (reading: Promise<readonly TextFile[]>): Promise<void> => {
    latest = reading
    runs.value = []
    try {
      const files = await reading
      if (reading !== latest) return
      status.value = `Checking ${files.map(({ name }) => name).join(', ')} …`
      const checked = await check(files)
      // Other files may have been dropped meanwhile.
      if (reading !== latest) return
      runs.value = checked
      status.value = ''
      await nextTick()
      results.value?.scrollIntoView()
    } catch (error) {
      if (reading === latest) status.value = `This could not be checked: ${String(error)}`
    }
  }
  const take = (files: FileList | null | undefined): void => {
    if (files && files.length > 0) void judge(textsOf(files))
  }
  const area = (): VNode =>
    h(
      'div',
      {
        class: ['area', { over: isOver.value }],
        onDragover: (event: DragEvent) => {
          event.preventDefault()
          isOver.value = true
        },
        onDragleave: () => (isOver.value = false),
        onDrop: (event: DragEvent) => {
          event.preventDefault()
          isOver.value = false
          take(event.dataTransfer?.files)
        },
      },
      [
        h('label', [
          'Drop the files here, or choose them: ',
          h('input', {
            type: 'file',
            multiple: true,
            onChange: ({ target }: Event) => {
              take((target as HTMLInputElement).files)
            },
          }),
        ]),
        h('button', { type: 'button', onClick: () => void judge(example()) }, 'Try an example'),
      ],
    )
  return () =>
    h('div', { class: 'drop-a-trace' }, [
      area(),
      h('p', { role: 'status' }, status.value),
      h('div', { ref: results, class: 'results' }, runs.value.map(shownRun)),
    ])
})

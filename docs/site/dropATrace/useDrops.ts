/** Receives the files and folders that are dropped anywhere on the page. */
import { onMounted, onUnmounted, type Ref, ref } from 'vue'
import { isExcluded } from '../../../src/cli/TraceDirectories.ts'
import type { DroppedEntry } from '../worker/DroppedFiles.ts'

/** Returns the entries for the files of a file input, which may have been given a folder. */
export const chosenEntries = (files: FileList): readonly DroppedEntry[] =>
  Array.from(files, (file) => ({ path: file.webkitRelativePath || file.name, blob: file }))

/** Lists a folder. Chromium returns at most 100 entries per call. */
const childrenOf = async (
  folder: FileSystemDirectoryEntry,
): Promise<readonly FileSystemEntry[]> => {
  const reader = folder.createReader()
  const children: FileSystemEntry[] = []
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) => {
      reader.readEntries(resolve, reject)
    })
    if (batch.length === 0) return children
    children.push(...batch)
  }
}

const entriesUnder = async (
  entry: FileSystemEntry,
  path: string,
): Promise<readonly DroppedEntry[]> => {
  if (entry.isFile) {
    const blob = await new Promise<File>((resolve, reject) => {
      ;(entry as FileSystemFileEntry).file(resolve, reject)
    })
    return [{ path, blob }]
  }
  // The check ignores a folder such as node_modules, and listing it would take long.
  const isIgnored = path !== entry.name && isExcluded(entry.name)
  const children = isIgnored ? [] : await childrenOf(entry as FileSystemDirectoryEntry)
  const below = await Promise.all(
    children.map((each) => entriesUnder(each, `${path}/${each.name}`)),
  )
  return [{ path }, ...below.flat()]
}

/** Reads the items of a drop. They are available only until the event's handler returns. */
const droppedEntries = async ({ items }: DataTransfer): Promise<readonly DroppedEntry[]> => {
  const found = Array.from(items, async (item) => {
    const entry = item.webkitGetAsEntry()
    if (entry?.isDirectory === true) return entriesUnder(entry, entry.name)
    const file = item.getAsFile()
    return file === null ? [] : [{ path: file.name, blob: file }]
  })
  return (await Promise.all(found)).flat()
}

/** Calls `onDrop` for each drop while the component is mounted. Returns whether files are over the page. */
export const useDrops = (
  onDrop: (entries: Promise<readonly DroppedEntry[]>) => void,
): Readonly<Ref<boolean>> => {
  const isDragging = ref(false)
  // Entering an element precedes leaving the previous one, so the events are counted.
  let depth = 0
  const onDrag = (event: DragEvent): void => {
    const { type, dataTransfer } = event
    if (dataTransfer?.types.includes('Files') !== true) return
    // By default, the browser would open the file.
    event.preventDefault()
    if (type === 'dragenter') depth += 1
    if (type === 'dragleave') depth = Math.max(0, depth - 1)
    if (type === 'drop') {
      depth = 0
      onDrop(droppedEntries(dataTransfer))
    }
    isDragging.value = depth > 0
  }
  const listening = new AbortController()
  onMounted(() => {
    for (const type of ['dragenter', 'dragover', 'dragleave', 'drop'] as const)
      addEventListener(type, onDrag, { signal: listening.signal })
  })
  onUnmounted(() => {
    listening.abort()
  })
  return isDragging
}

/** Lazy loaders for the scenarios in `traces/scenarios` and for the counterexamples, keyed by file path. */
const files = import.meta.glob<string>(
  ['../../../../traces/scenarios/*/*.scenario', '../../counterexamples/*.ndjson'],
  {
    query: '?raw',
    import: 'default',
  },
)

const nameOf = (file: string): string =>
  file.replace(/^.*\/traces\/scenarios\/|\.\w+$/g, '').replace(/^.*\/counterexamples/, 'break')

export const loaders = new Map(Object.entries(files).map(([file, load]) => [nameOf(file), load]))

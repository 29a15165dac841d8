/** The narrated scenarios of `traces/` and the counterexamples, each loaded when somebody opens it. */
const files = import.meta.glob<string>(
  ['../../../../traces/*/*.scenario', '../../counterexamples/*.ndjson'],
  {
    query: '?raw',
    import: 'default',
  },
)

const nameOf = (file: string): string =>
  file.replace(/^.*\/traces\/|\.\w+$/g, '').replace(/^.*\/counterexamples/, 'break')

const loaders = new Map(Object.entries(files).map(([file, load]) => [nameOf(file), load]))

export const scenarioNames: readonly string[] = [...loaders.keys()].toSorted()

export const scenarioNamed = async (name: string): Promise<string | undefined> =>
  loaders.get(name)?.()

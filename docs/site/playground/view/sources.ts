/** Lazy loaders for the source files of the Raft core, keyed by file path. */
const files = import.meta.glob<string>('../../../../src/raft/*.ts', {
  query: '?raw',
  import: 'default',
})

const textOf = async (name: string): Promise<string> =>
  (await files[`../../../../src/raft/${name}`]?.()) ?? ''

/** Returns the name of the file that defines a rule, found from the imports in Actions.ts. */
const fileOf = async (rule: string): Promise<string> => {
  const imports = (await textOf('Actions.ts')).matchAll(/import \{([^}]*)\} from '\.\/(\w+\.ts)'/g)
  return [...imports].find(([, names = '']) => names.split(/\W+/).includes(rule))?.[2] ?? ''
}

/**
 * Returns a rule's TypeScript source with its doc comment, or an empty string if it is not found.
 */
export const sourceOf = async (rule: string): Promise<string> => {
  const text = await textOf(await fileOf(rule))
  const from = text.indexOf(`export const ${rule}:`)
  if (from < 0) return ''
  const comment = text.lastIndexOf('/**', from)
  const isAttached =
    comment >= 0 && /^\/\*\*(?:(?!\*\/)[^])*\*\/\n$/.test(text.slice(comment, from))
  const [declaration = ''] = text.slice(from).split(/\n\n(?=\S)/)
  return text.slice(isAttached ? comment : from, from) + declaration
}

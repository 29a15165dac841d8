/** The rules of the core as they are written. */
const files = import.meta.glob<string>('../../../../src/raft/*.ts', {
  query: '?raw',
  import: 'default',
})

const textOf = async (name: string): Promise<string> =>
  (await files[`../../../../src/raft/${name}`]?.()) ?? ''

/** The table of actions imports each rule from the file of its section. */
const fileOf = async (rule: string): Promise<string> => {
  const imports = (await textOf('Actions.ts')).matchAll(/import \{([^}]*)\} from '\.\/(\w+\.ts)'/g)
  return [...imports].find(([, names = '']) => names.split(/\W+/).includes(rule))?.[2] ?? ''
}

/** With the comment that stands before it. */
export const sourceOf = async (rule: string): Promise<string> => {
  const text = await textOf(await fileOf(rule))
  const from = text.indexOf(`export const ${rule}:`)
  if (from < 0) return ''
  const comment = text.lastIndexOf('/**', from)
  const isItsOwn = comment >= 0 && /^\/\*\*(?:(?!\*\/)[^])*\*\/\n$/.test(text.slice(comment, from))
  const [written = ''] = text.slice(from).split(/\n\n(?=\S)/)
  return text.slice(isItsOwn ? comment : from, from) + written
}

import { pathToFileURL } from 'node:url'

const INDEX = 'virtual:specialized-raft'

/**
 * Loads the compiled generator. A static import would delay every start, and would restart the
 * development server after each edit to the core or the playground.
 */
const loadGenerator = () => import(pathToFileURL('build/scripts/site/Specialize.js').href)

/** Vite's own plugin would parse a module whose name ends with `.json`. */
const moduleOf = (file) => `${INDEX}/${file.replace(/\.json$/, '')}`

const indexOf = (files) => {
  const loaders = files.map((file) => `'${file}': () => import('${moduleOf(file)}')`)
  return `export const specializedFiles = { ${loaders.join(', ')} }`
}

/**
 * Returns a Vite plugin that provides Raft specialized to each set of options in the lessons. Each
 * version is a separate module, so the development server generates only those that a page loads.
 */
export const specializedRaft = () => {
  let optionsByFile
  return {
    name: 'specialized-raft',
    resolveId: (id) => (id.startsWith(INDEX) ? `\0${id}` : undefined),
    load: async (id) => {
      if (!id.startsWith(`\0${INDEX}`)) return undefined
      const { lessonOptions, specializedJson } = await loadGenerator()
      optionsByFile ??= lessonOptions()
      const [, options] = [...optionsByFile].find(([file]) => id === `\0${moduleOf(file)}`) ?? []
      return options === undefined
        ? indexOf([...optionsByFile.keys()])
        : `export const json = ${JSON.stringify(await specializedJson(options))}`
    },
  }
}

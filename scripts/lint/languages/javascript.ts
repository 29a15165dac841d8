import { configPath, type Language, objections, objectionsTo, pathsOf } from '../Commands.ts'

const TSC = [
  'node_modules/typescript-7/bin/tsc',
  '--ignoreConfig',
  '--noEmit',
  '--checkJs',
  '--strict',
  '--skipLibCheck',
  '--allowImportingTsExtensions',
  '--module',
  'nodenext',
  '--types',
  'node',
]

/** Prettier and the project's own rules in ESLint apply to all JavaScript, even to exempt files. */
export const javascript: Language = {
  name: 'JavaScript (oxlint, tsc)',
  includes: (file) => /\.[cm]?js$/.test(file),
  check: (files) => {
    const oxlint = ['node_modules/oxlint/bin/oxlint', '-c', configPath('oxlint.json')]
    const sources = pathsOf(files.filter(({ isTest }) => !isTest))
    return [
      ...objections([process.execPath, ...oxlint, ...pathsOf(files)]),
      ...(sources.length === 0
        ? []
        : objectionsTo(sources, [process.execPath, ...TSC, ...sources], '.')),
    ]
  },
}

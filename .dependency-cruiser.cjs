/**
 * The import rules. Each layer of `src` may import only the layers to its left:
 *
 *   raft, tla <- trace <- mapping, sim <- check <- conform, adapter <- report <- cli
 *
 * Directories in the same layer do not import each other. Only `src/cli` may use Node built-ins,
 * so everything else also runs in a browser.
 */

const LAYERS = [
  ['raft', 'tla'],
  ['trace'],
  ['mapping', 'sim'],
  ['check'],
  ['conform', 'adapter'],
  ['report'],
  ['cli'],
]

/** The subdirectories of `src/check`, lowest layer first. */
const CHECK_LAYERS = [['observed'], ['sent'], ['search'], ['known'], ['reasons'], ['merge']]

/** Returns rules that forbid imports from a directory's own layer and from higher layers. */
const oneWay = (parent, layers) =>
  layers.flatMap((layer, at) =>
    layer.map((directory) => ({
      name: `${directory}-imports-lower-layers-only`,
      comment: `Imports go one way: ${layers.map((names) => names.join(', ')).join(' <- ')}.`,
      severity: 'error',
      from: { path: `^${parent}/${directory}/` },
      to: {
        path: `^${parent}/(${layers.slice(at).flat().join('|')})/`,
        pathNot: `^${parent}/${directory}/`,
      },
    })),
  )

module.exports = {
  forbidden: [
    ...oneWay('src', LAYERS),
    ...oneWay('src/check', CHECK_LAYERS),
    {
      name: 'no-model-checker-in-trace-or-sim',
      comment: 'The trace formats and the simulator are independent of the model checker.',
      severity: 'error',
      from: { path: '^src/(trace|sim)/' },
      to: { path: '^src/tla/' },
    },
    {
      name: 'model-checker-entry-points',
      comment: 'Import the model checker through src/tla/Tla.ts or src/tla/Embedding.ts.',
      severity: 'error',
      from: { pathNot: '^(src|test)/tla/' },
      to: { path: '^src/tla/', pathNot: '^src/tla/(Tla|Embedding)[.]ts$' },
    },
    {
      name: 'only-the-command-line-touches-node',
      comment: 'Below src/cli text comes in and text goes out: workers and bytes are handed in.',
      severity: 'error',
      from: { path: '^src/', pathNot: '^src/cli/' },
      to: { dependencyTypes: ['core'] },
    },
    {
      name: 'nothing-imports-the-program',
      comment: 'Importing bin would run it.',
      severity: 'error',
      from: {},
      to: { path: '^src/cli/bin[.]ts$' },
    },
    {
      name: 'src-stands-alone',
      comment: 'What is shipped imports neither tests, nor scripts, nor a development dependency.',
      severity: 'error',
      from: { path: '^src/' },
      to: { path: '^(test|scripts)/' },
    },
    {
      name: 'no-development-dependency-in-src',
      comment: 'A consumer would not have it.',
      severity: 'error',
      from: { path: '^src/' },
      to: {
        dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
        dependencyTypesNot: ['npm'],
      },
    },
    {
      name: 'every-file-in-a-layer',
      comment: 'A folder of src that no rule knows would be free to import anything.',
      severity: 'error',
      from: { path: '^src/', pathNot: `^src/(${LAYERS.flat().join('|')})/` },
      to: {},
    },
    {
      name: 'no-cycles-across-folders',
      comment:
        'Expressions hold expressions, so the modules of one phase may call each other; beyond a folder, two modules that need each other are one module, or three.',
      severity: 'error',
      from: { path: '^((?:src|test|scripts)/.+)/[^/]+$' },
      to: { circular: true, via: { pathNot: '^$1/', dependencyTypesNot: ['type-only'] } },
    },
    {
      name: 'resolvable',
      comment: 'Every import is found, but that of a peer, which is installed when it is run.',
      severity: 'error',
      from: { pathNot: '^test/libraries/' },
      to: { couldNotResolve: true },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules|^build/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'require', 'node', 'default', 'types'],
    },
  },
}

/**
 * Enforces the coding rules in CONTRIBUTING.md. The import rules are in .dependency-cruiser.cjs.
 * The general rules that need types are in .oxlintrc.json, because ESLint takes minutes to run them.
 */
import functional from 'eslint-plugin-functional'
import { configs } from 'typescript-eslint'

const DEFAULT_EXPORT = {
  selector: 'ExportDefaultDeclaration',
  message: 'Use a named export, so that the name is the same everywhere.',
}

const LITERAL = ':matches(ObjectExpression, ArrayExpression)'
const TYPED = ':matches(TSAsExpression, TSSatisfiesExpression, TSTypeAssertion)'

const LITERAL_SPREAD = {
  selector: [
    `SpreadElement > ${LITERAL}`,
    `SpreadElement > ${TYPED} > ${LITERAL}`,
    `SpreadElement > ${TYPED} > ${TYPED} > ${LITERAL}`,
  ].join(', '),
  message: 'Write the elements in place. If the code gets too long, split it by meaning.',
}

/** The syntax that is forbidden in all TypeScript files. */
const restrictedSyntax = [
  DEFAULT_EXPORT,
  LITERAL_SPREAD,
  {
    selector: 'ExportAllDeclaration',
    message: 'Do not use export *. Import from the defining module.',
  },
  {
    selector: 'ClassDeclaration, ClassExpression',
    message: 'Use plain objects and functions instead of classes.',
  },
  {
    selector: 'TSAsExpression > TSAsExpression.expression',
    message: 'Decode or narrow the value instead of using a double type assertion.',
  },
  {
    selector: "MemberExpression[object.name='test'][property.name=/^(skip|only|todo|failing)$/]",
    message: 'Do not commit test.skip, test.only, test.todo or test.failing.',
  },
]

const restrictedImports = {
  paths: ['node:util', 'util'].map((name) => ({
    name,
    importNames: ['isDeepStrictEqual'],
    message: 'Use deep-eql.',
  })),
  patterns: [
    {
      regex: String.raw`^(fp-ts|io-ts)/(?!lib/.+\.js$)`,
      message:
        "Import from the package root or from a path such as 'fp-ts/lib/X.js', as Node's ESM loader requires.",
    },
  ],
}

/** Node globals that are not available in a browser. */
const restrictedGlobals = [
  'process',
  'Buffer',
  'setImmediate',
  '__dirname',
  '__filename',
  'require',
]

const NO_NODE_GLOBALS =
  'Only src/cli and src/node may use Node globals, because the rest of src must also run in a browser.'

const everywhere = {
  files: ['**/*.ts'],
  linterOptions: { reportUnusedDisableDirectives: 'error', noInlineConfig: true },
  rules: {
    '@typescript-eslint/consistent-type-imports': 'error',
    '@typescript-eslint/no-unused-vars': [
      'error',
      { argsIgnorePattern: '^_', varsIgnorePattern: '^_', destructuredArrayIgnorePattern: '^_' },
    ],
    // No function uses `this`, so declare members as properties, which can be destructured safely.
    '@typescript-eslint/method-signature-style': ['error', 'property'],
    'no-restricted-syntax': ['error', ...restrictedSyntax],
    'no-restricted-imports': ['error', restrictedImports],
    'no-console': 'error',
    'no-useless-escape': 'error',
    'no-var': 'error',
    'no-param-reassign': 'error',
    'prefer-const': 'error',
    'object-shorthand': 'error',
    eqeqeq: 'error',
    'max-lines': ['error', { max: 450 }],
    'max-lines-per-function': ['error', { max: 80, skipBlankLines: true, skipComments: true }],
    complexity: ['error', { max: 20, variant: 'modified' }],
  },
}

/** A long test reads best as one sequence of steps, so tests have no function size limits. */
const tests = {
  files: ['{test,private}/**/*.ts'],
  rules: { 'max-lines-per-function': 'off', complexity: 'off' },
}

const browserCompatible = {
  files: ['src/**/*.ts'],
  ignores: ['src/{cli,node}/**'],
  rules: {
    'no-restricted-globals': [
      'error',
      ...restrictedGlobals.map((name) => ({ name, message: NO_NODE_GLOBALS })),
    ],
  },
}

/** TlaError is the only class. It extends Error so that the model checker can throw it. */
const errorClass = {
  files: ['src/tla/syntax/Diagnostic.ts'],
  rules: {
    'no-restricted-syntax': [
      'error',
      ...restrictedSyntax.filter(({ selector }) => !selector.startsWith('Class')),
    ],
  },
}

/**
 * The core and the host must be pure. A function may mutate only a value that it created, and must
 * give that value a name that starts with `mutable`.
 */
const core = {
  files: ['src/{raft,host}/**/*.ts'],
  languageOptions: {
    parserOptions: { projectService: true, tsconfigRootDir: import.meta.dirname },
  },
  plugins: { functional },
  rules: {
    'functional/immutable-data': [
      'error',
      { ignoreImmediateMutation: true, ignoreIdentifierPattern: '^mutable' },
    ],
    'functional/no-classes': 'error',
    'functional/no-this-expressions': 'error',
    'functional/no-promise-reject': 'error',
    'functional/no-try-statements': 'error',
    'functional/type-declaration-immutability': [
      'error',
      { rules: [{ identifiers: '.+', immutability: 'ReadonlyDeep', comparator: 'AtLeast' }] },
    ],
    'no-restricted-globals': [
      'error',
      ...restrictedGlobals.map((name) => ({ name, message: NO_NODE_GLOBALS })),
      ...['Date', 'performance', 'setTimeout', 'setInterval', 'queueMicrotask', 'crypto'].map(
        (name) => ({
          name,
          message: 'The core must be deterministic. The host provides timers and randomness.',
        }),
      ),
    ],
    'no-restricted-properties': [
      'error',
      {
        object: 'Math',
        property: 'random',
        message: 'The core must be deterministic. The host provides randomness.',
      },
    ],
    'no-restricted-syntax': [
      'error',
      ...restrictedSyntax,
      {
        selector: ':function > Identifier.params[name=/^mutable/]',
        message: 'A core function must not mutate its arguments.',
      },
      {
        selector: 'AwaitExpression, [async=true]',
        message: 'The core must be synchronous.',
      },
    ],
  },
}

/** The command-line interface and the examples that print their results may write to the console. */
const commandLine = {
  files: ['src/cli/**/*.ts', 'examples/{differential,host,step}.ts', 'examples/reducer/main.ts'],
  rules: { 'no-console': 'off' },
}

/** Configuration files, and the scripts that run before anything is installed or compiled. */
const javascript = {
  files: ['**/*.{js,mjs,cjs}'],
  rules: {
    'no-undef': 'off',
    'no-restricted-syntax': ['error', LITERAL_SPREAD],
    'no-unused-vars': ['error', { argsIgnorePattern: '^_' }],
    'no-var': 'error',
    'prefer-const': 'error',
    eqeqeq: 'error',
    'max-lines': ['error', { max: 450 }],
    'max-lines-per-function': ['error', { max: 80, skipBlankLines: true, skipComments: true }],
  },
}

export default [
  {
    ignores: [
      'build/**',
      'docs/site/build/**',
      'coverage/**',
      '**/node_modules/**',
      'docs/basic/**',
    ],
  },
  ...configs.strict.map((config) => ({ ...config, files: everywhere.files })),
  everywhere,
  tests,
  browserCompatible,
  errorClass,
  core,
  commandLine,
  javascript,
]

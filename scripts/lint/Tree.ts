/**
 * Custom lint checks. They find text that must not be committed, such as local paths, and lockfile
 * entries that are not portable.
 */

/** A problem on a 1-based line of a file. */
export type Finding = { readonly file: string; readonly line: number; readonly message: string }

/** A forbidden pattern. If `files` is set, the pattern applies only to matching paths. */
type Pattern = { readonly message: string; readonly pattern: RegExp; readonly files?: RegExp }

/** Joins the halves of a forbidden word, which is split so that this file passes its own check. */
const word = (...halves: readonly string[]): string => halves.join('')

const SOURCE = /\.(ts|tsx|js|mjs|cjs|tla|cfg)$/

const PATTERNS: readonly Pattern[] = [
  {
    message: 'unfinished work is marked in a comment; open an issue instead',
    pattern: new RegExp(
      String.raw`\b(${word('TO', 'DO')}|${word('FIX', 'ME')}|${word('X', 'XX')})\b`,
    ),
    files: SOURCE,
  },
  {
    message: 'a comment disables a compiler, lint, formatting or coverage check; remove it',
    pattern: new RegExp(
      [
        word('@ts-', '(ignore|expect-error|nocheck)'),
        word('(es|ox)lint-', 'disable'),
        word('c8 ', 'ignore'),
        word('v8 ', 'ignore'),
        word('prettier-', 'ignore'),
      ].join('|'),
    ),
    files: /\.(ts|tsx|js|mjs|cjs)$/,
  },
  {
    message: 'a path refers to a user’s home directory; use a relative path',
    pattern: /\/(?:home|Users)\/(?!runner\b)\w+\/|[A-Z]:\\Users\\/,
  },
  {
    message: 'a package registry URL is hard-coded; set the registry in .npmrc or the environment',
    pattern: /https?:\/\/(?:[\w-]+\.)*(?:registry|proxy|repo1?|nexus|artifactory)\.[\w.-]+/,
  },
  {
    message: 'a link leads into the private directory, which the public tree lacks; remove it',
    pattern: /(?:\]\(\s*<?|\]:\s*<?|(?:href|src)=["']?)[./]*private(?![\w.-])/,
    files: /^(?!private\/).*\.md$/,
  },
  {
    message: 'a path leads into the private directory; move this code or text there',
    pattern: new RegExp(
      [
        /(?<![\w/-])(?:\.\/|build\/)*private\/[\w$]/,
        /(?:\.\.|\}|\$\w+|\/(?:blob|tree)\/[\w.-]+)\/(?:build\/)?private(?![\w.-])/,
        /(?:[jJ]oin|resolve)\(.*['"]private['"]/,
      ]
        .map(({ source }) => source)
        .join('|'),
    ),
    // The task runner looks for private tasks, and the test of CI creates its own private directory.
    files: /^(?!private\/|scripts\/run\.mjs$|test\/ci\.slow\.test\.ts$)/,
  },
]

/** Returns patterns that match the given absolute paths, such as the path of this clone. */
const localPatterns = (localPaths: readonly string[]): readonly Pattern[] =>
  localPaths
    .filter((path) => path.length > 1)
    .map((path) => ({
      message: 'a path is specific to this machine; use a relative path',
      pattern: new RegExp(String.raw`(?<![\w/.-])${RegExp.escape(path)}(?![\w-])`),
    }))

/**
 * Returns a finding for each forbidden pattern on each line of a file.
 *
 * @param localPaths this machine's absolute paths to forbid, without trailing slashes
 */
export const inspectText = (
  file: string,
  text: string,
  localPaths: readonly string[],
): readonly Finding[] => {
  const patterns = [...PATTERNS, ...localPatterns(localPaths)].filter(
    ({ files }) => files === undefined || files.test(file),
  )
  return text
    .split('\n')
    .flatMap((content, at) =>
      patterns
        .filter(({ pattern }) => pattern.test(content))
        .map(({ message }) => ({ file, line: at + 1, message })),
    )
}

/** Returns a finding for each lockfile entry that breaks `npm ci` in npm 10 or names a registry. */
export const inspectLock = (file: string, text: string): readonly Finding[] =>
  text.split('\n').flatMap((content, at) => {
    const line = at + 1
    if (/"extraneous": true/.test(content))
      return [{ file, line, message: 'an extraneous package breaks npm ci; run npm install again' }]
    if (/"resolved":\s*"https?:/.test(content))
      return [
        {
          file,
          line,
          message: 'the lockfile names a registry; run npm install with the project’s .npmrc',
        },
      ]
    return []
  })

export const showFinding = ({ file, line, message }: Finding): string =>
  `${file}:${line}: ${message}`

/** Searches and exports the public tree, which is everything outside `private`. */
import { execFileSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { basename, dirname, join, resolve, sep } from 'node:path'
import { detailFinder } from './Disclosure.ts'
import { searchFiles } from './FileSearch.ts'
import { mentionFinder, REVIEWED } from './Mentions.ts'

export const REMEDY = `Remove each detail. If an unreviewed mention reveals no undisclosed bug, add its words to ${REVIEWED}.`

/** Returns a message for each leak in the given source files, or in all files of `root`. */
export const leaksInSources = (root: string, files?: readonly string[]): readonly string[] => {
  const finders = [detailFinder(), mentionFinder()]
  return searchFiles((text) => finders.flatMap((find) => find(text)), root, files)
}

/** Resolves the symbolic links in a target's path. Throws if the export may not go there. */
const resolveTarget = (repository: string, target: string): string => {
  const parent = dirname(target)
  if (!existsSync(parent)) throw new Error(`${parent}: no such directory. Create it first.`)
  const path = existsSync(target)
    ? realpathSync(target)
    : join(realpathSync(parent), basename(target))
  if (`${path}${sep}`.startsWith(`${realpathSync(repository)}${sep}`))
    throw new Error(`${target} is inside the repository. Name a directory outside it.`)
  if (existsSync(path) && (!statSync(path).isDirectory() || readdirSync(path).length > 0))
    throw new Error(`${target} is not an empty directory. Name a new or empty one.`)
  return path
}

/** The search reads `private` from the working tree, where an uncommitted edit could allow a leak. */
const requireCommittedSearch = (repository: string): void => {
  const args = ['status', '--porcelain', '--untracked-files=no', '--', 'private']
  const changes = execFileSync('git', args, { cwd: repository, stdio: 'pipe', encoding: 'utf8' })
  if (changes !== '')
    throw new Error(
      `Uncommitted changes can affect the search for leaks. Commit or discard them:\n${changes.trimEnd()}`,
    )
}

/** Removes the README's warning against publishing, which is true only of the private repository. */
const removeWarning = (readme: string): void => {
  if (!existsSync(readme)) return
  const text = readFileSync(readme, 'utf8')
  writeFileSync(readme, text.replace(/^<!-- private -->$[^]*?^<!-- \/private -->\s*/m, ''))
}

/**
 * Writes the public files of a repository's last commit to `target`, unless they have leaks.
 * Returns the leaks, and throws if the target is unsuitable or `private` has uncommitted changes.
 * The target gets all files or none.
 */
export const exportPublicTree = (repository: string, target: string): readonly string[] => {
  const destination = resolveTarget(repository, resolve(target))
  requireCommittedSearch(repository)
  // A sibling is on the same file system, so the final rename is atomic.
  const staging = mkdtempSync(join(dirname(destination), '.unfinished-export-'))
  try {
    const [archive, tree] = [join(staging, 'tree.tar'), join(staging, 'tree')]
    execFileSync('git', ['archive', '-o', archive, 'HEAD', '--', '.', ':!private'], {
      cwd: repository,
      stdio: 'pipe',
    })
    mkdirSync(tree)
    execFileSync('tar', ['-xf', archive, '-C', tree], { stdio: 'pipe' })
    removeWarning(join(tree, 'README.md'))
    const leaks = leaksInSources(tree)
    if (leaks.length === 0) renameSync(tree, destination)
    return leaks
  } finally {
    rmSync(staging, { recursive: true })
  }
}

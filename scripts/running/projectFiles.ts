import { execFileSync } from 'node:child_process'

/**
 * Returns the relative paths of the files in a directory that no `.gitignore` excludes. Unlike
 * `git ls-files`, it also works outside a repository, such as in an unpacked source archive.
 */
export const projectFiles = (cwd = '.'): readonly string[] => {
  // No line matches the negation of the empty pattern, so every file is listed.
  const args = ['grep', '--no-index', '--exclude-standard', '--no-color', '-z', '-L', '-v', '']
  return execFileSync('git', args, { cwd, encoding: 'utf8' }).split('\0').slice(0, -1)
}

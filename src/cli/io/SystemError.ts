import type { Problem } from '../Problem.ts'

/** Messages for common operating system errors, keyed by error code. */
const messages: Readonly<Record<string, string>> = {
  ENOENT: 'no such file or directory; check the path',
  ENOTDIR: 'a component of the path is a file, not a directory; check the path',
  EISDIR: 'is a directory, expected a file',
  EACCES: 'permission denied; check the file permissions',
  EPERM: 'permission denied; check the file permissions',
  ENOSPC: 'no space left on device; free up space or write to another location',
  EROFS: 'read-only file system; write to another location',
  ELOOP: 'too many symbolic links; check the path',
  ENAMETOOLONG: 'file name too long',
  ENOMEM:
    'out of memory; raise the limit with NODE_OPTIONS=--max-old-space-size=MEGABYTES, or check a shorter run',
  EMFILE: 'too many open files; pass fewer files at a time',
}

/**
 * Returns the code of an operating system error, such as `ENOENT`, or undefined for any other
 * value.
 */
export const systemErrorCode = (error: unknown): string | undefined =>
  error instanceof Error &&
  'code' in error &&
  typeof error.code === 'string' &&
  ('syscall' in error || Object.hasOwn(messages, error.code))
    ? error.code
    : undefined

/**
 * Converts an operating system error into a `Problem` that refers to `file`.
 *
 * @throws `error` itself if it is not an operating system error, since that indicates a bug
 */
export const problemOfSystemError = (file: string | undefined, error: unknown): Problem => {
  const code = systemErrorCode(error)
  if (code === undefined) throw error
  const message = messages[code] ?? `operating system error ${code}`
  return file === undefined ? { message } : { file, message }
}

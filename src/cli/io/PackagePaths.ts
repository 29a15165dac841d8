/** Locates the package's files, whether the code runs from `build` or from its TypeScript source. */
const isSource = import.meta.url.endsWith('.ts')

/** The directory that contains `package.json`. */
export const PACKAGE_ROOT = new URL(isSource ? '../../../' : '../../../../', import.meta.url)

/**
 * Returns the URL from which a worker thread or a child process should load a module: its source if
 * this code runs from source, and otherwise its compiled file.
 *
 * @param source a path from the package's root, such as `src/cli/worker.ts`
 */
export const runnableUrl = (source: string): URL =>
  new URL(isSource ? source : `build/${source.replace(/\.ts$/, '.js')}`, PACKAGE_ROOT)

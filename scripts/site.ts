/**
 * `npm run site`: builds the documentation site into `docs/site/build`. `npm run site -- dev`
 * starts a development server instead.
 */
import { spawnSync } from 'node:child_process'

/** Runs a VitePress command and returns its exit code, or 2 if it did not exit normally. */
export const main = async ([command = 'build', ...rest]: readonly string[]): Promise<number> => {
  if (command === 'dev') process.stderr.write('indexing the pages for search ...\n')
  // The development server specializes Raft on demand.
  if (command === 'build') {
    // `npm test` imports this module, and should not have to load the TypeScript compiler.
    const { writeSpecializedRaft } = await import('./site/Specialize.ts')
    await writeSpecializedRaft()
  }
  const vitepress = [
    'docs/site/node_modules/vitepress/bin/vitepress.js',
    command,
    'docs/site',
    ...rest,
  ]
  const { status } = spawnSync(process.execPath, vitepress, { stdio: 'inherit' })
  if (command === 'build' && status === 0) process.stderr.write('The site is in docs/site/build.\n')
  return status ?? 2
}

/** `npm run site`: the pages of `docs` as a site, in `docs/site/build`; `-- dev` serves them while they are written. */
import { spawnSync } from 'node:child_process'

/** @returns the exit code */
export const main = ([command = 'build', ...rest]: readonly string[]): number => {
  const vitepress = [
    'docs/site/node_modules/vitepress/bin/vitepress.js',
    command,
    'docs/site',
    ...rest,
  ]
  return spawnSync(process.execPath, vitepress, { stdio: 'inherit' }).status ?? 2
}

/** `npm run verify -- recorders [--seeds N] [--steps N]` */
import { lab } from './lab.ts'
import { runSuites } from './runSuites.ts'

export const main = (args: readonly string[]): Promise<number> => runSuites([lab], args)

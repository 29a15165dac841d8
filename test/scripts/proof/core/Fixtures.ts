/** Runs the translator on a core in which some modules are replaced. */
import { isLeft } from 'fp-ts/lib/Either.js'
import { translateCore } from '../../../../scripts/proof/core/Translation.ts'

/** Returns the translation, or the message of its rejection. */
export const outcomeOf = (modules: Readonly<Record<string, string>>): string => {
  const result = translateCore(
    new Map(Object.entries(modules).map(([name, text]) => [`src/raft/${name}.ts`, text])),
  )
  return isLeft(result) ? result.left : result.right.text
}

/** A core without rules, which is much faster to check than the real one. */
export const EMPTY_CORE = {
  Actions: `import './Invariant.ts'
    const table = {}
    const actions: any = table
    export interface Arguments { i: string; n: number }
    export type Label = { action: 'A' } & Pick<Arguments, 'i'>
    export type Rules = { A?: number }
    export const runRule = (constants: number, server: number, label: Label, rules?: Rules): number => {
      const rule = rules?.[label.action] ?? actions[label.action].rule
      return rule(constants, server, label)
    }`,
  Disk: 'export const diskAfter = 0, afterCrash = 0, afterWrite = 0, initialServer = 0',
  step: "import './Validation.ts'; export const step = 0",
  Validation: `export const isServerId = (id: unknown) => typeof id === 'string' && /^[!-~]{1,255}$/.test(id)
    const isPositiveInteger = (n: unknown) => Number.isInteger(n) && Number(n) >= 1 && Number(n) <= 2 ** 48`,
}

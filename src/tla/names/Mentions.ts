import type { Binder } from './Ir.ts'

/**
 * Returns true if `binder` occurs in an IR subtree, comparing by reference. Searches the
 * definitions of a LET inside the subtree, but does not follow an application into the definition
 * that it applies.
 */
export const mentions = (part: unknown, binder: Binder): boolean => {
  if (part === binder) return true
  if (typeof part !== 'object' || part === null) return false
  return Object.entries(part).some(
    ([key, value]) => key !== 'span' && key !== 'definition' && mentions(value, binder),
  )
}

import type { Composite, LazySet, SetLike, Value } from './Value.ts'

/** Returns the sets from which a lazy set is constructed. */
const partsOf = (set: LazySet): readonly SetLike[] => {
  switch (set.form) {
    case 'Nat':
    case 'Int':
    case 'STRING':
    case 'Interval':
      return []
    case 'Seq':
    case 'SUBSET':
    case 'Filter':
      return [set.of]
    case 'Functions':
      return [set.domain, set.range]
    case 'Records':
    case 'Product':
    case 'Union':
    case 'Intersection':
      return set.sets
    case 'Difference':
      return [set.left, set.right]
  }
}

const children = (value: Composite, visit: (child: Value) => void): void => {
  switch (value.kind) {
    case 'Set':
      value.items.forEach(visit)
      break
    case 'Function':
      visit(value.domain)
      value.values.forEach(visit)
      break
    case 'Sequence':
      if (value.length === 0) break
      visit(value.parent)
      visit(value.jump)
      visit(value.last)
      break
    case 'String':
    case 'ModelValue':
      break
    case 'LazySet':
      partsOf(value).forEach(visit)
      break
    case 'LazyFunction':
      visit(value.domain)
      break
  }
}

/**
 * Returns the composite values that are reachable from `roots`. It does not recurse, because the
 * parent pointers of a long sequence would overflow the call stack.
 */
export const reachableFrom = (roots: Iterable<Value>): ReadonlySet<Composite> => {
  const seen = new Set<Composite>()
  const visit = (value: Value): void => {
    if (typeof value === 'object') seen.add(value)
  }
  for (const root of roots) visit(root)
  for (const value of seen) children(value, visit)
  return seen
}

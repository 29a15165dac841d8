import type { ResolveHook } from 'node:module'

/** Resolves `import 'ava'` to `deferredAva`. `runBatch` registers this module hook. */
export const resolve: ResolveHook = (specifier, context, next) =>
  next(specifier === 'ava' ? new URL('DeferredAva.js', import.meta.url).href : specifier, context)

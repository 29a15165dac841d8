import module, { type ResolveHook } from 'node:module'

/** The module hook that `redirectAva` registers. Node may call it synchronously. */
export const resolve: ResolveHook = (specifier, context, next) =>
  next(specifier === 'ava' ? new URL('DeferredAva.js', import.meta.url).href : specifier, context)

/** Makes every later `import 'ava'` resolve to `DeferredAva`. */
export const redirectAva = (): void => {
  // Node 26 deprecates `register`, and Node 20 does not have its replacement.
  const { registerHooks } = module as { registerHooks?: (hooks: { resolve: ResolveHook }) => void }
  if (registerHooks === undefined) module.register(import.meta.url)
  else registerHooks({ resolve })
}

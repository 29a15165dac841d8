/** Runs before each test file that runs from source, and keeps it from using stale build output. */
import { createRequire, registerHooks, type ResolveHookSync } from 'node:module'
import test from 'ava'
import { PACKAGE_ROOT } from '../src/cli/io/PackagePaths.ts'
import { requireBuild } from './requireBuild.ts'
import './setUp.ts'

if (test.meta.file.endsWith('.slow.test.ts'))
  throw new Error('Slow tests do not run from source. Run "npm test -- FILE".')

requireBuild('spec')

const { exports: entryPoints } = createRequire(PACKAGE_ROOT)('./package.json') as {
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>
}

/** Resolves the package's entry points, which the examples import by name, to their sources. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  const [name, ...path] = specifier.split('/')
  const target = name === 'raft-conformance' ? entryPoints[['.', ...path].join('/')] : undefined
  if (typeof target !== 'object') return next(specifier, context)
  const source = target.default.replace(/^\.\/build\/(.+)\.js$/, '$1.ts')
  return next(new URL(source, PACKAGE_ROOT).href, context)
}

registerHooks({ resolve })

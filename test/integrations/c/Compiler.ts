import { resolve } from 'node:path'

const FLAGS = [
  '-Wall',
  '-Wextra',
  '-pedantic',
  '-Werror',
  '-pthread',
  '-fsanitize=address,undefined',
  '-fno-sanitize-recover=all',
  ...['recorders', 'adapters'].map((kind) => `-I${resolve('integrations', kind, 'c')}`),
]

/** The compiler commands for the oldest supported standards. Warnings and memory errors are fatal. */
export const compilers = {
  C: ['cc', '-std=c99', ...FLAGS],
  'C++': ['c++', '-std=c++11', ...FLAGS, '-x', 'c++'],
} as const

/** The compiler commands for the newest standards, which have more keywords and stricter rules. */
export const newestCompilers = {
  C23: ['cc', '-std=c23', ...FLAGS],
  'C++23': ['c++', '-std=c++23', ...FLAGS, '-x', 'c++'],
} as const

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

/** CI runs only a sample of the mutants, so a refactoring could leave the others stale unnoticed. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { checkerMutants } from './checkerMutants.ts'
import { helperMutants } from './helperMutants.ts'
import { hostMutants } from './hostMutants.ts'
import { reducerMutants } from './reducerMutants.ts'
import { requireBuild } from '../requireBuild.ts'

requireBuild('bundle')

test('the passage of every source mutant occurs exactly once in its compiled module', (t) => {
  const mutants = [...checkerMutants, ...helperMutants, ...hostMutants, ...reducerMutants]
  for (const { name, file, passage } of mutants)
    t.is(readFileSync(`build/src/${file}.js`, 'utf8').split(passage).length - 1, 1, name)
})

import test from 'ava'
import { openraft } from '../openraft/library.ts'
import { sofaJraft } from '../sofa-jraft/library.ts'
import { attributedTraceFailure } from './attribution.ts'
import type { Library } from './Library.ts'

/** Returns the name under which a search would count a deviation at a line of a saved trace. */
const attribute = (library: Library, trace: string, name: string, line: number) =>
  attributedTraceFailure(library, {
    file: `traces/libraries/${library.id}-${library.version}-${trace}.ndjson`,
    deviations: [{ name, kind: 'unexplained', accepted: false, first: { line } }],
    violations: [],
  })

test('a read counts as a bug of SOFAJRaft only during a membership change', (t) => {
  const name = 'ServeRead.disabled'
  t.is(attribute(sofaJraft, 'joint-read', name, 213), name)
  t.is(attribute(sofaJraft, 'joint-read', name, 50), `other-cause-of-${name}`)
})

test('a restart counts as a bug of openraft only if it interrupted the installation of a snapshot', (t) => {
  const name = 'Restart.log-longer+snapshot-higher'
  t.is(attribute(openraft, 'early-purge', name, 238), name)
  t.is(attribute(openraft, 'early-purge', name, 50), `other-cause-of-${name}`)
})

test('a harmless failure needs its condition, and hides neither a bug nor a safety violation', (t) => {
  const library: Library = {
    ...sofaJraft,
    acceptedIf: { 'BecomeLeader.disabled': (lines) => lines.length < 100 },
  }
  const nameOf = (line: number, later: readonly string[], rules: readonly string[] = []) =>
    attributedTraceFailure(library, {
      file: 'traces/libraries/sofa-jraft-1.4.1-joint-read.ndjson',
      deviations: ['BecomeLeader.disabled', ...later].map((name, k) => ({
        ...{ name, kind: 'unexplained', accepted: false },
        first: { line: k === 0 ? line : 213 },
      })),
      violations: rules.map((rule) => ({ rule, waived: false, witness: [{ line: 213 }] })),
    })
  t.is(nameOf(50, ['Restart.log-different']), 'harmless-BecomeLeader.disabled')
  t.is(nameOf(150, []), 'other-cause-of-BecomeLeader.disabled')
  t.is(nameOf(50, ['Restart.log-different', 'ServeRead.disabled']), 'ServeRead.disabled')
  t.is(nameOf(50, [], ['ElectionSafety']), 'ElectionSafety')
})

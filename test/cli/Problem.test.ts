import test from 'ava'
import { problemOfDiagnostic, showProblem } from '../../src/cli/Problem.ts'

test('formats a problem as file:line:column: message', (t) => {
  t.deepEqual(showProblem({ file: 'a.tla', line: 2, column: 7, message: 'no' }), ['a.tla:2:7: no'])
})

test('omits the unknown parts of a location', (t) => {
  t.deepEqual(showProblem({ file: 'a.tla', message: 'no' }), ['a.tla: no'])
  t.deepEqual(showProblem({ message: 'no' }), ['no'])
})

test('a model checker diagnostic keeps its error code and location', (t) => {
  const span = { file: 'M.tla', line: 4, column: 2, endLine: 9, endColumn: 9 }
  t.deepEqual(showProblem(problemOfDiagnostic({ code: 'TLA1', message: 'no', span })), [
    'M.tla:4:2: no [TLA1]',
  ])
  t.deepEqual(showProblem(problemOfDiagnostic({ code: 'TLA1', message: 'no' })), ['no [TLA1]'])
})

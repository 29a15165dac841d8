/**
 * The JSON Schema of a vector file. It reuses the trace format's states, messages and arguments.
 */
import { type ClosedForm, flag, type Form, name, text } from '../../src/trace/Codec.ts'
import {
  Integer,
  Natural,
  ObservedMessage,
  ObservedState,
  ServerId,
} from '../../src/trace/Observed.ts'
import { ACTIONS, TraceLine } from '../../src/trace/RaftTrace.ts'
import { schemaDocument } from '../generate/Schema.ts'
import { variables } from '../../src/trace/Variables.ts'
import { CAPABILITIES } from './Capabilities.ts'
import { VECTOR_OPTIONS } from './Step.ts'
import type { Vector } from './Published.ts'

/** Returns the schema (`Form`) nested at a path of keys. In a list, any key selects the items. */
const partOf = (form: Form, ...[key, ...rest]: string[]): Form => {
  if (key === undefined) return form
  if (form._tag === 'List') return partOf(form.of, ...rest)
  const { fields } = (form._tag === 'Cases' ? form.otherwise : form) as ClosedForm
  const field = new Map(fields).get(key)
  if (field === undefined) throw new Error(`the trace format has no field named ${key}`)
  return partOf(field.form, ...rest)
}

type Forms = Readonly<Record<string, Form>>

const record = (title: string, required: Forms, optional: Forms = {}): Form => ({
  _tag: 'Closed',
  name: title,
  atMostOne: [],
  fields: Object.entries({ ...required, ...optional }).map(([key, form]) => [
    key,
    { form, optional: key in optional },
  ]),
})

const listOf = (of: Form): Form => ({ _tag: 'List', of, min: 0, max: Infinity, unique: false })

const [prose, index, message] = [text('text', 1).form, Natural.form, ObservedMessage.form]
const log = partOf(ObservedState.form, 'log')
const data = partOf(message, 'data')
const machine = record('a machine', {
  state: partOf(data, '*', 'state'),
  sessions: partOf(data, '*', 'sessions'),
})

const stateFields: Forms = {
  ...Object.fromEntries(
    Object.keys(variables).map((key) => [key, partOf(ObservedState.form, key)]),
  ),
  log,
  machine,
  stored: listOf(log),
  snapshot: record('a snapshot', {
    lastIncludedIndex: index,
    lastIncludedTerm: index,
    configuration: partOf(message, 'configuration'),
    machine,
  }),
  incoming: {
    _tag: 'Nullable',
    of: record('an incoming snapshot', { term: index, lastIncludedIndex: index, data }),
  },
}
const state = record('a state', {}, stateFields)

const input = record(
  'an input',
  { action: name(ACTIONS).form },
  { args: partOf(TraceLine.form, 'args'), message },
)
const options = listOf(name(VECTOR_OPTIONS).form)

const fields: Record<Exclude<keyof Vector, 'free'>, Form> = {
  id: prose,
  why: prose,
  section: prose,
  level: name(['must', 'may']).form,
  bugs: listOf(prose),
  options: listOf(name([...VECTOR_OPTIONS, ...CAPABILITIES]).form),
  unless: options,
  servers: listOf(ServerId.form),
  initialVoters: listOf(ServerId.form),
  server: ServerId.form,
  before: state,
  input,
  refused: flag.form,
  expect: record(
    'an outcome',
    {
      after: state,
      sent: listOf(message),
      durable: record('a durable state', {}, { ...stateFields, deleted: index }),
      applied: listOf(record('an applied entry', { index, entry: partOf(log, '*') })),
    },
    { served: listOf(index), electionTimerReset: flag.form },
  ),
  run: listOf(input),
  runUnless: options,
}

const withNumericIdsIn = (form: ClosedForm): ClosedForm => ({
  ...form,
  fields: form.fields.map(([key, field]) => [
    key,
    { ...field, form: withNumericIds(field.form, key) },
  ]),
})

/** Makes each client ID an integer. A trace may have any ID, but a vector has those of the specification. */
const withNumericIds = (form: Form, key = ''): Form => {
  if (form._tag === 'ClientId') return key === 'c' ? Natural.form : Integer.form
  if (form._tag === 'Closed') return withNumericIdsIn(form)
  if (form._tag !== 'Cases') return 'of' in form ? { ...form, of: withNumericIds(form.of) } : form
  const cases = form.cases.map(([type, each]) => [type, withNumericIdsIn(each)] as const)
  return { ...form, cases, otherwise: withNumericIdsIn(form.otherwise) }
}

export const schema = schemaDocument(
  'Raft test vectors, v1',
  withNumericIds(listOf(record('a vector', fields, { free: prose }))),
)

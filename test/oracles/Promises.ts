/** The models of the promises, and what breaks where one of them is not kept. */
import { readFileSync } from 'node:fs'
import { checkingOnly } from './Variant.ts'

/** A promise that is not kept. */
export interface Unkept {
  /** What takes its place in the model, if not NotKept. */
  readonly instead?: string
  /** The property that breaks. */
  readonly property: string
  /** Length of the shortest run to it, in states. */
  readonly depth: number
}

export interface PromisesModel {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
  /** The promises that show here, by name, each where it is not kept. */
  readonly without: Readonly<Record<string, Unkept>>
}

export const PROMISES = 'spec/models/promises'

/** The models, by name, with the counts to expect where every promise is kept. */
export const promisesModels = (): Readonly<Record<string, PromisesModel>> =>
  JSON.parse(readFileSync(`${PROMISES}/expected.json`, 'utf8')) as Readonly<
    Record<string, PromisesModel>
  >

/** The configuration of a model in which one promise is not kept, and which checks what that breaks. */
export const withoutPromise = (
  config: string,
  promise: string,
  { instead = 'NotKept', property }: Unkept,
): string => `${checkingOnly(config, property)}  ${promise} <- ${instead}\n`

/** A model of `spec/models` in which our Raft keeps every promise, but for the one that it breaks. */
export interface KeptModel {
  readonly generated: number
  readonly distinct: number
  readonly depth: number
}

/** The models in which our Raft is seen to keep its promises, by name. */
export const keptModels = (): Readonly<Record<string, KeptModel>> =>
  JSON.parse(readFileSync(`${PROMISES}/kept.json`, 'utf8')) as Readonly<Record<string, KeptModel>>

/**
 * The configuration of a model of `spec/models`, for MCKept: it checks the promises, and nothing else.
 */
export const keepingPromises = (config: string): string =>
  readFileSync(`${PROMISES}/Kept.cfg`, 'utf8') +
  config
    .replace(/^SPECIFICATION .*\n/m, '')
    .replace(/^(?:INVARIANTS|PROPERTIES)\n(?: {2}\w+\n)*/gm, '')

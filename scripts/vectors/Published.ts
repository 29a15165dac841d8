/** Reads the vectors in `traces/vectors`. See docs/reference/adapter-protocol.md for the format. */
import { readdirSync, readFileSync } from 'node:fs'
import type { VectorCapability } from './Capabilities.ts'
import type { Fields, VectorInput, VectorOutcome } from './Serialize.ts'
import { type Setting, settingOf, VECTOR_OPTIONS, type VectorOption } from './Step.ts'

export interface Vector {
  readonly id: string
  readonly why: string
  readonly section: string
  readonly level: 'must' | 'may'
  readonly free?: string
  readonly bugs: readonly string[]
  readonly options: readonly (VectorOption | VectorCapability)[]
  readonly unless: readonly VectorOption[]
  readonly servers: readonly string[]
  readonly initialVoters: readonly string[]
  readonly server: string
  readonly before: Fields
  readonly input: VectorInput
  readonly refused: boolean
  readonly expect: VectorOutcome
  readonly run: readonly VectorInput[]
  readonly runUnless: readonly VectorOption[]
}

export const VECTORS_DIRECTORY = 'traces/vectors'

export const publishedFiles = (): readonly string[] =>
  readdirSync(`${VECTORS_DIRECTORY}/v1`)
    .sort()
    .map((name) => `${VECTORS_DIRECTORY}/v1/${name}`)

export const published = (): readonly Vector[] =>
  publishedFiles().flatMap((file) => JSON.parse(readFileSync(file, 'utf8')) as Vector[])

export const settingOfVector = ({ options, servers, initialVoters }: Vector): Setting =>
  settingOf(
    VECTOR_OPTIONS.filter((option) => options.includes(option)),
    servers,
    initialVoters,
  )

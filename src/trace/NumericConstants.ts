/**
 * The numeric constants of a cluster, such as `maxSessions`. Trace headers, models, the simulator and
 * `fuzz` copy them through this module, so that none of them can miss one.
 */
import type { Constants } from '../raft/Constants.ts'
import { constantsOf } from '../raft/Server.ts'

export type NumericConstants = Omit<Constants, 'servers' | 'initialVoters' | 'machine' | 'options'>

export type NumericConstantName = keyof NumericConstants

const {
  servers: _servers,
  initialVoters: _voters,
  machine: _machine,
  options: _options,
  ...defaults
} = constantsOf([])

/** The value of each constant in a trace whose header omits it: the core's default. */
export const defaultNumericConstants: NumericConstants = defaults

export const NUMERIC_CONSTANTS = Object.keys(
  defaultNumericConstants,
) as readonly NumericConstantName[]

/** Returns the numeric constants that `source` sets to a value other than the default. */
export const nondefaultConstants = (source: Partial<NumericConstants>): Partial<NumericConstants> =>
  Object.fromEntries(
    NUMERIC_CONSTANTS.filter(
      (name) => source[name] !== undefined && source[name] !== defaultNumericConstants[name],
    ).map((name) => [name, source[name]]),
  )

/** Returns all numeric constants of `source`, with the default for each one that it omits. */
export const numericConstantsOf = (source: Partial<NumericConstants>): NumericConstants => ({
  ...defaultNumericConstants,
  ...nondefaultConstants(source),
})

/**
 * A server's effective configuration (§6). A server uses the latest configuration in its log,
 * whether or not it is committed. If that entry is truncated, the server falls back to the previous
 * configuration.
 */
import { type Configuration, membersOf, serverSet } from './Configuration.ts'
import { truncate, latestConfiguration } from './Log.ts'
import type { Index } from './Scalars.ts'
import type { Constants } from './Constants.ts'
import type { Server } from './Server.ts'

/**
 * Returns the latest configuration at or before `index` in the server's log, or the snapshot's
 * configuration if there is none.
 */
export const configurationUpTo = ({ log, snapshot }: Server, index: Index): Configuration =>
  latestConfiguration(truncate(log, index), snapshot.configuration)

/**
 * Returns the server's effective configuration: the latest one in its log or, with
 * ConfigurationAppliedLate, the latest one that it has applied.
 */
export const configurationOf = (constants: Constants, s: Server): Configuration =>
  configurationUpTo(s, constants.options.ConfigurationAppliedLate ? s.lastApplied : s.log.length)

/**
 * Returns the constants with the members of the server's effective and latest configurations added
 * to `servers`. The two configurations differ only with ConfigurationAppliedLate.
 */
export const withMembers = (constants: Constants, s: Server): Constants =>
  constants.options.JointConsensus || constants.options.SingleServerChanges
    ? {
        ...constants,
        servers: serverSet([
          ...constants.servers,
          ...membersOf(configurationOf(constants, s)),
          ...membersOf(configurationUpTo(s, s.log.length)),
        ]),
      }
    : constants

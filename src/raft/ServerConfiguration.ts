/**
 * The configuration that a server goes by (6): the latest in its log, committed or not, so that a
 * server whose log is cut falls back to the one before.
 */
import type { Configuration } from './Configuration.ts'
import { truncate, latestConfiguration } from './Log.ts'
import type { Constants, Index, Server } from './Server.ts'

/** The latest configuration in the server's log up to an index, or the one before the log. */
export const configurationUpTo = ({ log, snapshot }: Server, index: Index): Configuration =>
  latestConfiguration(truncate(log, index), snapshot.configuration)

/** Who votes and who learns, as far as a server knows (6). */
export const configurationOf = (constants: Constants, s: Server): Configuration =>
  configurationUpTo(s, constants.options.ConfigurationAppliedLate ? s.lastApplied : s.log.length)

/**
 * The lines on a TCP connection that are not messages. The first is the greeting, with the sender's protocol
 * version and identity. Later ones list the journals that the sender knows.
 */
import type net from 'node:net'
import tls from 'node:tls'
import * as E from 'fp-ts/lib/Either.js'
import * as t from 'io-ts'
import { sameServers } from '../../raft/Configuration.ts'
import {
  identityCodec,
  peerJournalsCodec,
  type ServerIdentity,
  SESSION_LIMITS,
  sessionLimitsOf,
} from '../storage/Storage.ts'
import { addressOf } from './TcpAddress.ts'

/** Increase this after any incompatible change to the handshake or the messages. */
const PROTOCOL_VERSION = 1
const versionCodec = t.type({ protocolVersion: t.number })

/** A server whose greeting lacks `takesJournals` would close the connection at a list of journals. */
const greetingCodec = t.intersection([identityCodec, t.partial({ takesJournals: t.boolean })])
export type Greeting = t.TypeOf<typeof greetingCodec>

export const journalsLineCodec = t.type({ journals: peerJournalsCodec })

/** Returns the first line of an outgoing connection. */
export const greetingLine = (identity: ServerIdentity): string =>
  `${JSON.stringify({ protocolVersion: PROTOCOL_VERSION, ...identity, takesJournals: true })}\n`

/** Returns a certificate's common name. A valid certificate can have no subject, or several names. */
export const commonNameOf = ({ subject }: Partial<tls.PeerCertificate>): unknown => subject?.CN

/** Returns the greeting in the first line of a connection, or the reason to reject the connection. */
export const authenticate = (
  identity: ServerIdentity,
  socket: net.Socket,
  peer: unknown,
): E.Either<string, Greeting> => {
  // The version comes first, because another version's identity may have other fields.
  if (!versionCodec.is(peer)) return E.left('the first line has no protocol version')
  if (peer.protocolVersion !== PROTOCOL_VERSION)
    return E.left(
      `the peer uses protocol version ${peer.protocolVersion}, but this server uses version ` +
        `${PROTOCOL_VERSION}. Run the same release of raft-conformance on all servers.`,
    )
  if (!greetingCodec.is(peer)) return E.left('the first line is not the identity of a server')
  const address = addressOf(peer.id)
  if (address === undefined) return E.left(`the id ${peer.id} has no address`)
  if (socket instanceof tls.TLSSocket && commonNameOf(socket.getPeerCertificate()) !== address.name)
    return E.left(`the certificate's common name does not match ${peer.id}`)
  if (peer.cluster !== identity.cluster)
    return E.left(`${peer.id} belongs to the cluster ${JSON.stringify(peer.cluster.slice(0, 100))}`)
  const [theirs, ours] = [sessionLimitsOf(peer), sessionLimitsOf(identity)]
  const limit = SESSION_LIMITS.find((name) => theirs[name] !== ours[name])
  if (limit !== undefined)
    return E.left(
      `${peer.id} has ${limit} ${theirs[limit]}, but this server has ${ours[limit]}. ` +
        'Replace the server whose limit is wrong with one that has a new id.',
    )
  return sameServers(peer.initialVoters, identity.initialVoters)
    ? E.right(peer)
    : E.left(
        `${peer.id} and this server were created with different initial voters. This server has ` +
          `${identity.initialVoters.join(', ')}. Replace the server whose list is wrong with one that has a new id.`,
      )
}

/** Checks a server's TLS credentials, and decides which CAs it trusts. */
import { X509Certificate } from 'node:crypto'
import tls from 'node:tls'

/** The CA certificates, and a server's certificate and private key, in PEM format. */
export type TlsCredentials = Readonly<Record<'ca' | 'cert' | 'key', string>>

const CONTENTS: TlsCredentials = {
  ca: "the certificate of the cluster's CA",
  cert: "this server's certificate",
  key: "this server's private key",
}

const PEM_CERTIFICATE = /-----BEGIN [A-Z\d ]*CERTIFICATE-----[^-]+-----END [A-Z\d ]+-----/g

/** OpenSSL's trust settings for any purpose, in DER: SEQUENCE { SEQUENCE { anyExtendedKeyUsage } }. */
const TRUST_SETTINGS = Buffer.from('300830060604551d2500', 'hex')

/** Returns the certificates in PEM text. Like Node, it also takes a Buffer or a list from untyped code. */
const certificatesIn = (pem: unknown): readonly X509Certificate[] =>
  Array.from(String(pem).matchAll(PEM_CERTIFICATE), ([block]) => new X509Certificate(block))

const isIssuedBy = (subject: X509Certificate, issuer: X509Certificate): boolean =>
  subject.checkIssued(issuer) && subject.verify(issuer.publicKey)

/** Returns the CAs above the first one in `cas` that the server's own chain reaches. */
const findHigherCas = (
  chain: readonly X509Certificate[],
  cas: readonly X509Certificate[],
): ReadonlySet<X509Certificate> => {
  const issuersOf = (subject: X509Certificate): readonly X509Certificate[] =>
    cas.filter((ca) => isIssuedBy(subject, ca))
  const own = chain.map(issuersOf).find((issuers) => issuers.length > 0) ?? []
  // The loop also visits the CAs that it adds.
  const reached = new Set(own)
  for (const ca of reached) for (const issuer of issuersOf(ca)) reached.add(issuer)
  for (const ca of own) reached.delete(ca)
  return reached
}

const isCurrent = ({ validFrom, validTo }: X509Certificate): boolean =>
  Date.parse(validFrom) <= Date.now() && Date.now() <= Date.parse(validTo)

/**
 * Returns a CA in a form at which OpenSSL lets a chain end. Without trust settings, only a root is such a CA.
 * Node's `allowPartialTrustChain` would do the same, but `tls.createServer` ignores that option. OpenSSL does not
 * check the dates of a CA that has trust settings, so an expired one gets none.
 */
const asTrustAnchor = (ca: X509Certificate, roots: ReadonlySet<X509Certificate>): string => {
  if (roots.has(ca) || !isCurrent(ca)) return ca.toString()
  const base64 = Buffer.concat([ca.raw, TRUST_SETTINGS]).toString('base64')
  const lines = base64.match(/.{1,64}/g) ?? []
  return [
    '-----BEGIN TRUSTED CERTIFICATE-----',
    ...lines,
    '-----END TRUSTED CERTIFICATE-----\n',
  ].join('\n')
}

/**
 * Returns a function that gives the credentials to pass to Node now. If the server's own CA is an intermediate
 * one, the CAs above it are left out. Otherwise, a file that ends with a company's root would admit every
 * certificate of that company.
 *
 * @throws Error if a field is empty or invalid
 */
export const prepareCredentials = (given: TlsCredentials): (() => TlsCredentials) => {
  // Node treats an empty field as absent, so it would trust its default CAs or present no certificate.
  for (const field of ['ca', 'cert', 'key'] as const)
    if (!given[field] || given[field].length === 0)
      throw new Error(`"tls.${field}" is empty; set it to ${CONTENTS[field]}`)
  const [cas, chain] = [certificatesIn(given.ca), certificatesIn(given.cert)]
  if (cas.length === 0 || chain.length === 0) {
    const field = cas.length === 0 ? 'ca' : 'cert'
    throw new Error(`"tls.${field}" has no certificate; set it to ${CONTENTS[field]}, as PEM text`)
  }
  const higher = findHigherCas(chain, cas)
  const trusted = cas.filter((ca) => !higher.has(ca))
  const roots = new Set(trusted.filter((ca) => isIssuedBy(ca, ca)))
  const credentials = (): TlsCredentials => ({
    ...given,
    ca: trusted.map((ca) => asTrustAnchor(ca, roots)).join(''),
  })
  // Report a bad key now, before the server opens its storage.
  tls.createSecureContext(credentials())
  return credentials
}

/** Creates a server that requires a certificate, and that stops trusting a CA when it expires. */
export const createTlsServer = (credentials: () => TlsCredentials): tls.Server => {
  let used = credentials()
  const server = tls.createServer({ ...used, requestCert: true, rejectUnauthorized: true })
  return server.prependListener('connection', () => {
    const current = credentials()
    if (current.ca !== used.ca) server.setSecureContext((used = current))
  })
}

const UNKNOWN_ISSUER =
  'Its issuer must be in "tls.ca" and must not have expired. The CAs above this server\'s own CA do not count.'

/** The next step for each of OpenSSL's reasons to reject a certificate that does not suggest one. */
const ADVICE = new Map<unknown, string>([
  ['SELF_SIGNED_CERT_IN_CHAIN', UNKNOWN_ISSUER],
  ['UNABLE_TO_GET_ISSUER_CERT', UNKNOWN_ISSUER],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', UNKNOWN_ISSUER],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', UNKNOWN_ISSUER],
  ['INVALID_PURPOSE', 'Issue it for both serverAuth and clientAuth.'],
])

/** Returns the reason that a socket rejected its peer's certificate, followed by any advice. */
export const withAdvice = (reason: string, { authorizationError }: tls.TLSSocket): string => {
  const advice = ADVICE.get(authorizationError)
  return advice === undefined ? reason : `${reason}. ${advice}`
}

/** What TLC's distributed mode needs to be used safely. */
import { isIP } from 'node:net'
import { attempt, parseConfig } from '../../tla/Embedding.ts'
import type { Io } from '../io/Io.ts'
import { problemOfDiagnostic, type Problem } from '../Problem.ts'

/**
 * Java that runs the class named first. TLC's server and workers listen on every interface, and ask
 * nobody who they are; behind this they listen only on the address that they announce.
 */
export const BOUND = `import java.io.IOException;
import java.net.*;

public class Bound extends java.rmi.server.RMISocketFactory {
  public Socket createSocket(String host, int port) throws IOException {
    return new Socket(host, port);
  }

  public ServerSocket createServerSocket(int port) throws IOException {
    return new ServerSocket(port, 0, InetAddress.getByName(System.getProperty("java.rmi.server.hostname")));
  }

  public static void main(String[] args) throws Exception {
    setSocketFactory(new Bound());
    Object rest = java.util.Arrays.copyOfRange(args, 1, args.length);
    Class.forName(args[0]).getMethod("main", String[].class).invoke(null, rest);
  }
}
`

/**
 * Refuses where distributed TLC says that all is well without having looked: it passes over temporal
 * properties, and under an ACTION_CONSTRAINT it misses states. A VIEW, too, lets one fingerprint
 * stand for successors within the constraints and outside.
 */
export const problemOfDistribution = async (
  io: Io,
  file: string,
  address: string,
): Promise<Problem | undefined> => {
  if (isIP(address) !== 4)
    return { message: `--distributed ${address}: expected an IPv4 address of this machine` }
  const text = await io.readText(file)
  if (text._tag === 'Left') return text.left
  const config = attempt(() => parseConfig({ file, text: text.right }))
  if (config._tag === 'Left') return problemOfDiagnostic(config.left)
  const { properties, postconditions, actionConstraints, view } = config.right
  const [name] = [...properties, ...postconditions, ...actionConstraints, view]
  if (name === undefined) return undefined
  const message = `Distributed TLC cannot be relied on with ${name.text}: remove PROPERTY, POSTCONDITION, ACTION_CONSTRAINT and VIEW, or leave out --distributed.`
  return problemOfDiagnostic({ code: 'CFG115', message, span: name.span })
}

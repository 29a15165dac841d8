/** Safeguards for TLC's distributed mode. */
import { isIP } from 'node:net'
import * as E from 'fp-ts/lib/Either.js'
import { pipe } from 'fp-ts/lib/function.js'
import { attempt, type ModelConfig, parseConfig } from '../../tla/Embedding.ts'
import type { Io } from '../io/Io.ts'
import { problemOfDiagnostic, type Problem } from '../Problem.ts'

/**
 * The source of a Java launcher that runs the class named in its first argument. By default, TLC's
 * server and workers listen on all network interfaces without authentication. The launcher binds
 * their sockets to the address in `java.rmi.server.hostname`.
 */
export const LAUNCHER_SOURCE = `import java.io.IOException;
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

const rejectUnsupportedSection = (config: ModelConfig): E.Either<Problem, void> => {
  const { properties, postconditions, actionConstraints, view } = config
  const [name] = [...properties, ...postconditions, ...actionConstraints, view]
  if (name === undefined) return E.right(undefined)
  const message = `Distributed TLC cannot reliably check a model that uses ${name.text}. Remove PROPERTY, POSTCONDITION, ACTION_CONSTRAINT, and VIEW from the configuration, or omit --distributed.`
  return E.left(problemOfDiagnostic({ code: 'CFG115', message, span: name.span }))
}

/**
 * Returns a `Problem` if `address` is not an IPv4 address, or if the configuration is invalid or
 * uses a feature for which distributed TLC can wrongly report success. Otherwise, returns
 * the configuration.
 *
 * Distributed TLC skips temporal properties and misses states under an ACTION_CONSTRAINT. With a
 * VIEW, a state that satisfies the constraints can share a fingerprint with a state that does not.
 */
export const readDistributedConfig = async (
  io: Io,
  file: string,
  address: string,
): Promise<E.Either<Problem, ModelConfig>> => {
  if (isIP(address) !== 4)
    return E.left({ message: `--distributed ${address}: expected an IPv4 address of this machine` })
  return pipe(
    await io.readText(file, 'tla'),
    E.flatMap((text) =>
      pipe(
        attempt(() => parseConfig({ file, text })),
        E.mapLeft(problemOfDiagnostic),
      ),
    ),
    E.tap(rejectUnsupportedSection),
  )
}

/** Helpers for tests that use real sockets. */
import { once } from 'node:events'
import net from 'node:net'

/** Listens on a port that the system chooses. */
export const listenAnywhere = async () => {
  const server = net.createServer()
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as net.AddressInfo
  return { server, port, close: () => new Promise((done) => server.close(done)) }
}

/** Calls `listen` with a free port. Tries another one if a different process takes it first. */
export const onFreePort = async <A>(listen: (port: number) => Promise<A>): Promise<A> => {
  const { port, close } = await listenAnywhere()
  await close()
  return listen(port).catch((error: unknown) => {
    if (!String(error).includes('EADDRINUSE')) throw error
    return onFreePort(listen)
  })
}

/** Resolves once a socket has closed, with or without an error. */
export const closing = (socket: net.Socket): Promise<unknown> =>
  new Promise((done) =>
    socket
      .resume()
      .on('error', () => undefined)
      .on('close', done),
  )

/**
 * Opens `count` idle connections, and replaces each one as soon as it closes. Resolves, once the server
 * has closed one, to a function that ends the flood.
 */
export const flood = (port: number, count: number): Promise<() => void> =>
  new Promise((done) => {
    const sockets = new Set<net.Socket>()
    const stop = (): void => {
      for (const socket of sockets) socket.destroy()
      sockets.clear()
    }
    const open = (): void => {
      const socket = net.connect(port, '127.0.0.1')
      sockets.add(socket)
      // A reset leaves no socket in TIME_WAIT, so the flood does not use up the machine's ports.
      socket.prependListener('end', () => socket.resetAndDestroy())
      void closing(socket).then(() => {
        done(stop)
        if (sockets.delete(socket)) open()
      })
    }
    for (let k = 0; k < count; k++) open()
  })

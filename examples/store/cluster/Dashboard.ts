/** Serves the read-only cluster dashboard (docs/site/live) on the loopback interface. */
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { extname } from 'node:path'
import { build } from 'esbuild'
import { hasLoopbackHost, type Status } from '../Api.ts'
import { commandCodec } from '../Store.ts'
import type { LiveStatus } from '../../../docs/site/live/LiveStatus.ts'
import type { ServerFrame } from '../../../docs/site/playground/ClusterFrame.ts'
import type { Entry } from '../../../src/raft/Log.ts'
import { fetchStatuses } from './Client.ts'
import { type StoreCluster, LOOPBACK } from './Cluster.ts'
import type { LiveChecker } from './LiveChecker.ts'

const HTML = `<!doctype html><html lang="en"><title>Live Raft cluster</title>
<meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
<link rel="stylesheet" href="main.css"><script type="module" src="main.js"></script>`

const formatEntry = (entry: Entry): Entry => {
  if (!('value' in entry) || entry.value === null) return entry
  const writes: unknown = JSON.parse(entry.value)
  if (!commandCodec.is(writes)) return entry
  const value = writes.length > 1 ? `${writes.length} writes` : writes.flat().join(' ')
  return { ...entry, value }
}

const UNKNOWN = { term: null, entriesBefore: 0, log: [], timeLeft: null } as const

const POLL_MS = 200

const serverFrameOf = ({
  role,
  term,
  commitIndex,
  lastIndex,
  lastEntries,
}: Status): ServerFrame => {
  const entriesBefore = lastIndex - lastEntries.length
  const log: ServerFrame['log'] = lastEntries.map((entry, k) => ({
    entry: formatEntry(entry),
    status: entriesBefore + k < commitIndex ? 'committed' : 'pending',
    committedEntry: null,
  }))
  return {
    role: role === 'Stopped' ? null : role,
    roleLabel: role.toLowerCase(),
    term,
    entriesBefore,
    log,
    timeLeft: null,
  }
}

/**
 * Polls the servers while `isOpen`, and returns a function that gives their latest frames. A server
 * that is down keeps its last known term and log, even if no page was open when it went down.
 */
const watchServers = (cluster: StoreCluster, isOpen: () => boolean) => {
  const frames = new Map<string, ServerFrame>()
  const poll = async (): Promise<void> => {
    for (const [name, status] of await fetchStatuses(cluster)) {
      const last = frames.get(name) ?? UNKNOWN
      frames.set(
        name,
        status ? serverFrameOf(status) : { ...last, role: 'Down', roleLabel: 'down' },
      )
    }
    if (isOpen()) setTimeout(() => void poll(), POLL_MS).unref()
  }
  void poll()
  return (): LiveStatus['servers'] => [...frames]
}

/** Bundles the dashboard and serves it on `port`. Resolves to the listening HTTP server. */
export const serveDashboard = async (
  port: number,
  cluster: StoreCluster,
  checker: LiveChecker,
): Promise<Server> => {
  const { outputFiles } = await build({
    entryPoints: ['docs/site/live/main.ts'],
    outdir: 'live',
    bundle: true,
    minify: true,
    write: false,
  })
  const built = (extension: string) => () =>
    outputFiles.find(({ path }) => extname(path) === extension)?.text
  const live = (): LiveStatus => {
    const { passed, summary } = checker.status()
    return { servers: frames(), holds: passed, summary }
  }
  const files = new Map<string | undefined, readonly [type: string, text: () => unknown]>([
    ['/', ['text/html', () => HTML]],
    ['/main.js', ['text/javascript', built('.js')]],
    ['/main.css', ['text/css', built('.css')]],
    ['/live.json', ['application/json', () => JSON.stringify(live())]],
  ])
  const server = createServer((request, response) => {
    const [type, text] = files.get(request.url) ?? []
    if (type === undefined || !hasLoopbackHost(request)) return void response.writeHead(404).end()
    response.setHeader('content-type', `${type}; charset=utf-8`)
    response.end(text?.())
  })
  await once(server.listen(port, LOOPBACK), 'listening')
  const frames = watchServers(cluster, () => server.listening)
  return server
}

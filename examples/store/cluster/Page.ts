/** Serves `docs/site/live` on loopback. It only shows: nothing can be changed through it. */
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { extname } from 'node:path'
import { build } from 'esbuild'
import { isForLoopback, type Status } from '../Api.ts'
import type { Change } from '../Store.ts'
import type { Live } from '../../../docs/site/live/Live.ts'
import type { Face } from '../../../docs/site/playground/Picture.ts'
import type { Entry } from '../../../src/raft/Log.ts'
import { statusesOf } from './Client.ts'
import { type StoreCluster, LOOPBACK } from './Cluster.ts'
import type { Follower } from './Follower.ts'

const HTML = `<!doctype html><html lang="en"><title>A live cluster</title>
<meta name="viewport" content="width=device-width"><link rel="icon" href="data:,">
<link rel="stylesheet" href="main.css"><script type="module" src="main.js"></script>`

const inWords = (entry: Entry): Entry => {
  if (!('value' in entry) || entry.value === null) return entry
  const { length } = entry.value.split('\n')
  return {
    ...entry,
    value: length > 1 ? `${length} writes` : (JSON.parse(entry.value) as Change).join(' '),
  }
}

const DOWN: Face = {
  role: 'Down',
  does: 'down',
  term: null,
  entriesBefore: 0,
  log: [],
  patience: null,
}

const faceOf = ({ role, term, commitIndex, lastIndex, lastEntries }: Status): Face => {
  const entriesBefore = lastIndex - lastEntries.length
  const log: Face['log'] = lastEntries.map((entry, k) => ({
    entry: inWords(entry),
    fate: entriesBefore + k < commitIndex ? 'committed' : 'pending',
    instead: null,
  }))
  return { role, does: role.toLowerCase(), term, entriesBefore, log, patience: null }
}

export const servePage = async (
  port: number,
  cluster: StoreCluster,
  follower: Follower,
): Promise<Server> => {
  const { outputFiles } = await build({
    entryPoints: ['docs/site/live/main.ts'],
    outdir: 'live',
    bundle: true,
    minify: true,
    write: false,
  })
  const built = (ending: string) => () =>
    outputFiles.find(({ path }) => extname(path) === ending)?.text
  const live = async (): Promise<Live> => ({
    faces: (await statusesOf(cluster)).map(([id, status]) => [id, status ? faceOf(status) : DOWN]),
    ...follower.now(),
  })
  const files = new Map<string | undefined, readonly [type: string, text: () => unknown]>([
    ['/', ['text/html', () => HTML]],
    ['/main.js', ['text/javascript', built('.js')]],
    ['/main.css', ['text/css', built('.css')]],
    ['/live.json', ['application/json', async () => JSON.stringify(await live())]],
  ])
  const server = createServer((request, response) => {
    const [type, text] = files.get(request.url) ?? []
    if (type === undefined || !isForLoopback(request)) return void response.writeHead(404).end()
    response.setHeader('content-type', `${type}; charset=utf-8`)
    void Promise.resolve(text?.()).then((body) => response.end(body))
  })
  await once(server.listen(port, LOOPBACK), 'listening')
  return server
}

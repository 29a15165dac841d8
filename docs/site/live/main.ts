/** The page of `npm run demo -- cluster`: real servers, drawn as the playground draws its own, and their verdict. */
import { createApp, h, shallowRef, type VNode } from 'vue'
import { drawn } from '../playground/view/Cluster.ts'
import '../playground/view/playground.css'
import type { Live } from './Live.ts'
import './live.css'

const REFRESH_MS = 300

const live = shallowRef<Live>({ faces: [], holds: true, says: '' })

const refresh = async (): Promise<void> => {
  try {
    live.value = (await (await fetch('live.json')).json()) as Live
  } catch {
    live.value = { faces: [], holds: false, says: 'The cluster has ended.' }
  }
  setTimeout(() => void refresh(), REFRESH_MS)
}

const render = (): VNode => {
  const { faces, holds, says } = live.value
  const picture = { faces: new Map(faces), parcels: [] }
  return h('main', { class: 'playground live' }, [
    h('header', h('h1', 'Five real servers, checked while they run')),
    h('pre', { class: ['verdict', { holds }] }, says),
    drawn({ picture, chosen: null, choose: () => undefined, beside: null }),
  ])
}

createApp({ render }).mount('body')
void refresh()

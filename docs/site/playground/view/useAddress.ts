/** Keeps the URL fragment and the page in step, so that links, Back and Forward work. */
import { useRouter } from 'vitepress'
import { onBeforeUnmount, onMounted } from 'vue'

/** Browsers limit history updates, Safari to 100 in 10 seconds. Playback steps are slower than this. */
const WRITE_INTERVAL_MS = 110

export interface AddressBar {
  /** Adds a history entry with a fragment, which is '' or starts with `#`. */
  readonly push: (fragment: string) => void
  readonly replace: (fragment: string) => void
  /** Works like `replace`, but may wait, so that it can follow a slider. */
  readonly replaceSoon: (fragment: string) => void
}

const currentPage = (): string => location.pathname.replace(/\.html$/, '')

/** Calls `open` with the fragment on mount, and whenever the user navigates to another one. */
export const useAddress = (open: (fragment: string) => void): AddressBar => {
  const router = useRouter()
  const page = currentPage()
  let shown: string | null = null
  let timer = 0
  let writtenAtMs = -Infinity
  const write = (method: 'pushState' | 'replaceState', fragment: string): void => {
    clearTimeout(timer)
    // The URL already names the next page while that page loads.
    if (currentPage() !== page) return
    // VitePress ignores a return from another page to an entry whose state is null.
    history[method]({}, '', `${location.pathname}${location.search}${fragment}`)
    shown = location.hash
    writtenAtMs = performance.now()
  }
  const read = (): void => {
    if (currentPage() !== page || location.hash === shown) return
    const before = shown
    // A link to an element of the page, such as "Skip to content", does not replace the run.
    const isAnchor = document.getElementById(location.hash.slice(1)) !== null
    if (isAnchor) write('replaceState', before ?? '')
    else if (history.state === null) write('replaceState', location.hash)
    clearTimeout(timer)
    shown = location.hash
    if (shown !== before) open(shown)
  }
  onMounted(() => {
    addEventListener('hashchange', read)
    // There is no `hashchange` event between `playground#...` and `playground.html`.
    router.onAfterRouteChange = read
    read()
  })
  onBeforeUnmount(() => {
    clearTimeout(timer)
    removeEventListener('hashchange', read)
    delete router.onAfterRouteChange
  })
  const replace = (fragment: string): void => {
    // The user may have gone back, with the event still to come.
    if (location.hash === shown) write('replaceState', fragment)
  }
  return {
    push: (fragment) => {
      write('pushState', fragment)
    },
    replace,
    replaceSoon: (fragment) => {
      clearTimeout(timer)
      if (fragment === shown) return
      const waitMs = writtenAtMs + WRITE_INTERVAL_MS - performance.now()
      if (waitMs > 0) timer = window.setTimeout(replace, waitMs, fragment)
      else replace(fragment)
    },
  }
}

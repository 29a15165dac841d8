/** What moves in a page is loaded when somebody scrolls there. */
import { useData } from 'vitepress'
import {
  type Component,
  defineAsyncComponent,
  defineComponent,
  h,
  onBeforeUnmount,
  onMounted,
  shallowRef,
} from 'vue'

/** @param load gets the name of the page */
export const whenSeen = (load: (name: string) => Promise<Component>): Component =>
  defineComponent(() => {
    const { page } = useData()
    const name = page.value.relativePath.replace(/\.md$/, '')
    const view = defineAsyncComponent(() => load(name))
    const place = shallowRef<HTMLElement>()
    const isSeen = shallowRef(false)
    const observer = new IntersectionObserver((entries) => {
      isSeen.value ||= entries.some(({ isIntersecting }) => isIntersecting)
    })
    onMounted(() => {
      if (place.value) observer.observe(place.value)
    })
    onBeforeUnmount(() => {
      observer.disconnect()
    })
    return () => h('div', { ref: place }, isSeen.value ? h(view) : [])
  })

import { defineComponent, h, onBeforeUnmount, onMounted, shallowRef } from 'vue'

/** Has the focus from when it appears, and gives it back: whoever has only keys goes on where they were. */
export const Focused = defineComponent((_, { slots }) => {
  const here = shallowRef<HTMLElement>()
  const before = document.activeElement
  onMounted(() => {
    here.value?.focus({ preventScroll: true })
  })
  onBeforeUnmount(() => {
    if (before instanceof HTMLElement) before.focus({ preventScroll: true })
  })
  return () => h('div', { ref: here, tabindex: -1 }, slots['default']?.())
})

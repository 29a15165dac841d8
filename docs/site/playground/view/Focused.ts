import { defineComponent, h, onBeforeUnmount, onMounted, shallowRef } from 'vue'

/**
 * A container that takes keyboard focus when mounted and restores the previous focus on removal.
 */
export const Focused = defineComponent((_, { slots }) => {
  const container = shallowRef<HTMLElement>()
  const previous = document.activeElement
  onMounted(() => {
    container.value?.focus({ preventScroll: true })
  })
  onBeforeUnmount(() => {
    if (previous instanceof HTMLElement) previous.focus({ preventScroll: true })
  })
  return () => h('div', { ref: container, tabindex: -1 }, slots['default']?.())
})

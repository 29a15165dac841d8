/** Keeps keyboard focus in a component when a render removes the focused control. */
import { onBeforeUpdate, onUpdated, type ShallowRef, shallowRef } from 'vue'

const ancestorsOf = ({ parentElement }: Element): readonly HTMLElement[] =>
  parentElement === null ? [] : [parentElement, ...ancestorsOf(parentElement)]

/** Focuses an element that is not a control, so that Tab continues from there. */
export const focusContainer = (container: HTMLElement): void => {
  container.tabIndex = -1
  container.focus({ preventScroll: true })
}

/**
 * Moves focus from a removed control to its nearest remaining ancestor.
 *
 * @param nextControl returns the control that takes the focus from such an ancestor, if any
 * @returns the `ref` for the component's root element
 */
export const useFocusRecovery = (
  nextControl?: (root: HTMLElement) => HTMLElement | null,
): ShallowRef<HTMLElement | undefined> => {
  const root = shallowRef<HTMLElement>()
  let ancestors: readonly HTMLElement[] = []
  onBeforeUpdate(() => {
    const { activeElement } = document
    ancestors =
      activeElement && root.value?.contains(activeElement) ? ancestorsOf(activeElement) : []
  })
  onUpdated(() => {
    const ancestor = ancestors.find(({ isConnected }) => isConnected)
    if (ancestor === undefined || root.value === undefined) return
    if (document.activeElement === document.body) focusContainer(ancestor)
    // An open menu keeps the focus.
    if (document.activeElement?.matches('[tabindex="-1"]:not(.popover)'))
      nextControl?.(root.value)?.focus({ preventScroll: true })
  })
  return root
}

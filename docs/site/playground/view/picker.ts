import { h, type VNode } from 'vue'

interface PickerProps {
  /** The accessible name of the list. */
  readonly label: string
  readonly placeholder: string
  readonly options: readonly VNode[]
  readonly buttonLabel: string
  readonly choose: (value: string) => void
}

/**
 * Renders a drop-down list, and a button that calls `choose` with the selected value. An arrow key
 * changes the selection of a closed list, so selecting alone must have no effect.
 */
export const picker = ({
  label,
  placeholder,
  options,
  buttonLabel,
  choose,
}: PickerProps): VNode => {
  const onSubmit = (event: Event): void => {
    event.preventDefault()
    const form = event.target as HTMLFormElement
    const { value } = form.elements.namedItem('choice') as HTMLSelectElement
    form.reset()
    choose(value)
  }
  return h('form', { class: 'picker', onSubmit }, [
    h('select', { name: 'choice', required: true, 'aria-label': label }, [
      h('option', { value: '' }, placeholder),
      ...options,
    ]),
    h('button', { class: 'secondary' }, buttonLabel),
  ])
}

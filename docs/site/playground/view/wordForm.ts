import { h, type VNode } from 'vue'

const MAX_LENGTH = 40

/** Makes the form reject a long command. `maxlength` would cut off pasted text without a message. */
const checkLength = ({ target }: Event): void => {
  const input = target as HTMLInputElement
  const { length } = Array.from(input.value)
  const message = `A command can have at most ${MAX_LENGTH} characters. This one has ${length}.`
  input.setCustomValidity(length > MAX_LENGTH ? message : '')
}

/**
 * Renders a form that asks for a client command. Submits the text as typed, or `fallback` if the
 * input is blank. Clears the input if `write` returns true.
 */
export const wordForm = (
  buttonLabel: string,
  fallback: string,
  write: (word: string, fields: FormData) => boolean,
  ...otherFields: readonly VNode[]
): VNode => {
  const onSubmit = (event: Event): void => {
    event.preventDefault()
    const form = event.target as HTMLFormElement
    const input = form.elements.namedItem('word') as HTMLInputElement
    if (write(input.value.trim() === '' ? fallback : input.value, new FormData(form)))
      input.value = ''
  }
  return h('form', { onSubmit }, [
    h('input', {
      name: 'word',
      placeholder: fallback,
      onInput: checkLength,
      autocomplete: 'off',
      autocapitalize: 'off',
      spellcheck: false,
      'aria-label': 'Command',
    }),
    ...otherFields,
    h('button', { class: 'primary' }, buttonLabel),
  ])
}

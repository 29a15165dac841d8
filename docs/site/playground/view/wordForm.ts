import { h, type VNode } from 'vue'
import { sanitizeWord } from '../Tour.ts'

/** Renders a form that asks for a client command. Submits `fallback` if the input is empty. */
export const wordForm = (
  buttonLabel: string,
  fallback: string,
  write: (word: string) => void,
): VNode => {
  const onSubmit = (event: Event): void => {
    event.preventDefault()
    const input = new FormData(event.target as HTMLFormElement).get('word')
    write(sanitizeWord(typeof input === 'string' ? input : '', fallback))
  }
  const field = { name: 'word', placeholder: fallback, maxlength: 8, autocomplete: 'off' }
  return h('form', { onSubmit }, [
    h('input', { ...field, 'aria-label': 'word to write' }),
    h('button', { class: 'primary' }, buttonLabel),
  ])
}

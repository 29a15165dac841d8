import { h, type VNode } from 'vue'
import { wordOf } from '../Tour.ts'

/** Asks for a word to be written into a log; `instead` is written where somebody has none. */
export const wordForm = (
  control: string,
  instead: string,
  write: (word: string) => void,
): VNode => {
  const onSubmit = (event: Event): void => {
    event.preventDefault()
    const typed = new FormData(event.target as HTMLFormElement).get('word')
    write(wordOf(typeof typed === 'string' ? typed : '', instead))
  }
  const field = { name: 'word', placeholder: instead, maxlength: 8, autocomplete: 'off' }
  return h('form', { onSubmit }, [
    h('input', { ...field, 'aria-label': 'a word' }),
    h('button', { class: 'does' }, control),
  ])
}

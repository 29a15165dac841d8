/** The lines of the rules that can be struck out. */
import { h, type VNode } from 'vue'
import { isLineName, type LineName, lines } from '../../../../src/sim/scenario/Line.ts'

/** Asks for one of them. */
export const lineToStrike = (asks: string, strike: (name: LineName) => void): VNode => {
  const onChange = ({ target }: Event): void => {
    const { value } = target as HTMLSelectElement
    if (isLineName(value)) strike(value)
  }
  return h('select', { 'aria-label': asks, onChange }, [
    h('option', { value: '', selected: true }, `${asks} …`),
    ...Object.entries(lines).map(([name, { begins, says }]) =>
      h('option', { value: name }, `${begins} ${says}`),
    ),
  ])
}

/** A line as somebody reads it who may strike it out, or has done so. */
export const lineInFull = (name: LineName, isStruck: boolean): VNode =>
  h('p', [`${lines[name].begins} `, h(isStruck ? 's' : 'mark', lines[name].says), '.'])

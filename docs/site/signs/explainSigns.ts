/** Says what a sign of TLA+ means while it is pointed at, tapped, or has the focus. */
import './signs.css'

const SIGN = '.tla-sign'

const signAt = (target: EventTarget | null): HTMLElement | null =>
  target instanceof Element ? target.closest<HTMLElement>(SIGN) : null

/** Below the sign, or above it where there is no room. */
const placeAt = (tip: HTMLElement, sign: HTMLElement): void => {
  const { left, top, bottom } = sign.getBoundingClientRect()
  const { width, height } = tip.getBoundingClientRect()
  const gap = 6
  const isAbove = bottom + gap + height > innerHeight
  tip.style.left = `${Math.max(gap, Math.min(left, innerWidth - width - gap))}px`
  tip.style.top = `${isAbove ? top - gap - height : bottom + gap}px`
}

/** The signs of a block are one stop for Tab; arrow keys lead from one to the next. */
const moveFrom = (sign: HTMLElement, by: number): void => {
  const signs = [...(sign.closest('pre')?.querySelectorAll<HTMLElement>(SIGN) ?? [])]
  const next = signs[signs.indexOf(sign) + by]
  if (next === undefined) return
  sign.tabIndex = -1
  next.tabIndex = 0
  next.focus()
}

export const explainSigns = (): void => {
  const tip = document.createElement('div')
  tip.className = 'sign-tip'
  tip.setAttribute('role', 'status')
  document.body.append(tip)
  const explain = (sign: HTMLElement | null): void => {
    tip.textContent = sign?.dataset['means'] ?? ''
    if (sign !== null) placeAt(tip, sign)
  }
  document.addEventListener('pointerover', ({ target }) => {
    if (target !== tip) explain(signAt(target) ?? signAt(document.activeElement))
  })
  document.addEventListener('focusin', ({ target }) => {
    explain(signAt(target))
  })
  document.addEventListener(
    'scroll',
    () => {
      explain(null)
    },
    { capture: true, passive: true },
  )
  document.addEventListener('keydown', (event) => {
    const sign = signAt(event.target)
    const by = { ArrowLeft: -1, ArrowRight: 1 }[event.key]
    if (event.key === 'Escape') explain(null)
    if (sign === null || by === undefined) return
    event.preventDefault()
    moveFrom(sign, by)
  })
}

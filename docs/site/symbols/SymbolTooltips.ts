/** Shows a tooltip that explains a TLA+ symbol when the symbol is hovered, tapped, or focused. */
import './symbols.css'

const SYMBOL_SELECTOR = '.tla-symbol'

const symbolAt = (target: EventTarget | null): HTMLElement | null =>
  target instanceof Element ? target.closest<HTMLElement>(SYMBOL_SELECTOR) : null

/**
 * Positions the tooltip below the symbol, or above it if there is no room below. Hides it while the
 * symbol is outside the viewport.
 */
const positionTooltip = (tooltip: HTMLElement, symbol: HTMLElement): void => {
  const { left, right, top, bottom } = symbol.getBoundingClientRect()
  tooltip.hidden = bottom <= 0 || top >= innerHeight || right <= 0 || left >= innerWidth
  const { width, height } = tooltip.getBoundingClientRect()
  const gap = 6
  const isAbove = bottom + gap + height > innerHeight
  tooltip.style.left = `${Math.max(gap, Math.min(left, innerWidth - width - gap))}px`
  tooltip.style.top = `${isAbove ? top - gap - height : bottom + gap}px`
}

/** Moves focus to an adjacent symbol. A roving tabindex keeps each code block a single Tab stop. */
const moveFocus = (symbol: HTMLElement, offset: number): void => {
  const symbols = [...(symbol.closest('pre')?.querySelectorAll<HTMLElement>(SYMBOL_SELECTOR) ?? [])]
  const next = symbols[symbols.indexOf(symbol) + offset]
  if (next === undefined) return
  symbol.tabIndex = -1
  next.tabIndex = 0
  next.focus()
}

export const installSymbolTooltips = (): void => {
  const tooltip = document.createElement('div')
  tooltip.className = 'symbol-tooltip'
  tooltip.setAttribute('role', 'status')
  document.body.append(tooltip)
  let current: HTMLElement | null = null
  const explain = (symbol: HTMLElement | null): void => {
    current = symbol
    tooltip.textContent = symbol?.dataset['meaning'] ?? ''
    if (symbol !== null) positionTooltip(tooltip, symbol)
  }
  let focused: HTMLElement | null = null
  const setFocused = (symbol: HTMLElement | null): void => {
    focused = symbol
    explain(symbol)
  }
  document.addEventListener('pointerover', ({ target }) => {
    if (target !== tooltip) explain(symbolAt(target) ?? (focused?.isConnected ? focused : null))
  })
  document.addEventListener('focusin', ({ target }) => {
    setFocused(symbolAt(target))
  })
  document.addEventListener('focusout', () => {
    setFocused(null)
  })
  // Scrolling must not close the tooltip, because focusing a symbol can itself scroll the page.
  const follow = (): void => {
    if (current !== null) positionTooltip(tooltip, current)
  }
  addEventListener('scroll', follow, { capture: true, passive: true })
  addEventListener('resize', follow)
  document.addEventListener('keydown', (event) => {
    const symbol = symbolAt(event.target)
    const offset = { ArrowLeft: -1, ArrowRight: 1 }[event.key]
    if (event.key === 'Escape') setFocused(null)
    if (symbol === null || offset === undefined) return
    event.preventDefault()
    moveFocus(symbol, offset)
  })
}

import { defineAsyncComponent } from 'vue'
import DefaultTheme from 'vitepress/theme-without-fonts'
import { installSymbolTooltips } from '../../symbols/SymbolTooltips.ts'
import './style.css'
import './pair.css'

/**
 * Returns an async component loader that defers `load(pageName)` until the component is visible.
 */
const whenVisible = (load) => async () => (await import('../../whenVisible.ts')).whenVisible(load)

/** The components that a page can embed with a `component NAME` marker. Each loads on demand. */
const components = {
  DropATrace: async () => (await import('../../dropATrace/DropATrace.ts')).dropATrace,
  Goal: whenVisible(async (page) =>
    (await import('../../playground/view/GoalView.ts')).goalView(page),
  ),
  Playground: async () => (await import('../../playground/view/Playground.ts')).playground,
  Timing: whenVisible(async () => (await import('../../timing/Timing.ts')).timing),
}

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => {
    for (const [name, load] of Object.entries(components))
      app.component(name, defineAsyncComponent(load))
    if (!import.meta.env.SSR) installSymbolTooltips()
  },
}

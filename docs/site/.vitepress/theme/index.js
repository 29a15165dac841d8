import { defineAsyncComponent } from 'vue'
import DefaultTheme from 'vitepress/theme-without-fonts'
import { explainSigns } from '../../signs/explainSigns.ts'
import './style.css'

/** @param load gets the name of the page, and loads what is shown there */
const whenSeen = (load) => async () => (await import('../../whenSeen.ts')).whenSeen(load)

/** What the marks `component NAME` of the pages name; each is loaded by the pages that show it. */
const components = {
  DropATrace: async () => (await import('../../dropATrace/DropATrace.ts')).dropATrace,
  Goal: whenSeen(async (page) =>
    (await import('../../playground/view/GoalView.ts')).goalView(page),
  ),
  Playground: async () => (await import('../../playground/view/Playground.ts')).playground,
  Timing: whenSeen(async () => (await import('../../timing/Timing.ts')).timing),
}

export default {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => {
    for (const [name, load] of Object.entries(components))
      app.component(name, defineAsyncComponent(load))
    if (!import.meta.env.SSR) explainSigns()
  },
}

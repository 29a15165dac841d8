/** The one thing here that knows the real time. */
import { onBeforeUnmount, onMounted } from 'vue'
import { endOf } from '../Film.ts'
import { later, type Player } from '../Player.ts'

/**
 * Lets the player's time go by while it plays. Who wants no motion sees at once what comes of it.
 *
 * @returns to be called when it may have begun to play
 */
export const useClock = (read: () => Player, show: (player: Player) => void): (() => void) => {
  let frame = 0
  let last = 0
  let isStill = false
  const tick = (now: number): void => {
    frame = 0
    const player = read()
    if (!player.isPlaying) return
    // A cluster that goes on by itself has no end. A page that was in the background does not hurry after.
    const isToJump = isStill && !player.isAlive
    show(later(player, isToJump ? endOf(player.film) : Math.min(100, now - last)))
    last = now
    frame = requestAnimationFrame(tick)
  }
  const start = (): void => {
    if (frame !== 0) return
    last = performance.now()
    frame = requestAnimationFrame(tick)
  }
  onMounted(() => {
    isStill = matchMedia('(prefers-reduced-motion: reduce)').matches
    start()
  })
  onBeforeUnmount(() => {
    cancelAnimationFrame(frame)
  })
  return start
}

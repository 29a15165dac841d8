/** Drives playback from the browser's animation frames. */
import { onBeforeUnmount, onMounted } from 'vue'
import { endTimeMs } from '../Timeline.ts'
import type { Player } from '../Player.ts'

/**
 * Advances the player on each animation frame while it is playing. If the user prefers reduced
 * motion, jumps straight to the next pause instead.
 *
 * @returns a function that restarts the frame loop, to be called whenever playback may have resumed
 */
export const useClock = (read: () => Player, advanceBy: (ms: number) => void): (() => void) => {
  let frame = 0
  let lastFrameMs = 0
  let prefersReducedMotion = false
  const tick = (now: number): void => {
    frame = 0
    const player = read()
    if (!player.isPlaying) return
    // The 100 ms cap prevents a jump when the page returns from the background. The first frame's
    // timestamp can precede the call that requested it.
    const elapsedMs = Math.max(0, Math.min(100, now - lastFrameMs))
    // A free-running cluster has no end to jump to.
    const shouldJump = prefersReducedMotion && !player.isFreeRunning
    advanceBy(shouldJump ? endTimeMs(player.timeline) : elapsedMs)
    lastFrameMs = now
    frame = requestAnimationFrame(tick)
  }
  const start = (): void => {
    if (frame !== 0) return
    lastFrameMs = performance.now()
    frame = requestAnimationFrame(tick)
  }
  onMounted(() => {
    prefersReducedMotion = matchMedia('(prefers-reduced-motion: reduce)').matches
    start()
  })
  onBeforeUnmount(() => {
    cancelAnimationFrame(frame)
  })
  return start
}

/**
 * `npm run verify -- gallery` runs the entire bug gallery against every faulty core. The unit tests
 * run only each bug's own gallery entry, whereas this command also shows which other gallery
 * entries detect the bug.
 */
import { gallery } from '../../src/fuzz/gallery/Gallery.ts'
import { coreSubject, findingsOf } from '../fuzz/gallery/coreSubject.ts'
import { faultyCores } from '../../scripts/mutants/faultyCores.ts'
import { printLine } from '../../scripts/running/CommandLine.ts'

/**
 * Prints one line per faulty core. Returns exit code 1 if a gallery entry misses its own bug, or
 * else 0.
 */
export const main = async (): Promise<number> => {
  let [hits, crossHits] = [0, 0]
  for (const { name, bug, core } of faultyCores) {
    const found = (await findingsOf(gallery, coreSubject(core)))
      .filter(({ verdict }) => verdict === 'affected')
      .map((finding) => finding.name)
    const others = found.filter((one) => one !== bug)
    hits += found.length - others.length
    crossHits += others.length
    printLine(
      [`${name}: ${found.includes(bug) ? 'detected' : 'MISSED'}`, ...others].join(', also by '),
    )
  }
  const otherRuns = faultyCores.length * (gallery.length - 1)
  printLine(
    `${hits} of ${faultyCores.length} faulty cores were detected by their own gallery run. ${crossHits} of the other ${otherRuns} runs also reported "affected".`,
  )
  return hits === faultyCores.length ? 0 : 1
}

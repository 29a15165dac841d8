/**
 * `npm run verify -- gallery`: the whole bug gallery on our own core, with each bug put in. Exit code 1 if a bug
 * is not found by its own run. The tests try that diagonal alone; this tells what lies beside it.
 */
import { tryBugs } from '../../src/adapter/gallery/Bug.ts'
import { gallery } from '../../src/adapter/gallery/Gallery.ts'
import { coreSubject } from '../adapter/gallery/coreSubject.ts'
import { wrongCores } from './gallery.ts'
import { say } from '../../scripts/running/CommandLine.ts'

/** @returns the exit code */
export const main = async (): Promise<number> => {
  let [hits, beside] = [0, 0]
  for (const { name, bug, core } of wrongCores) {
    const found = (await tryBugs(gallery, coreSubject(core)))
      .filter(({ verdict }) => verdict === 'has it')
      .map((finding) => finding.name)
    const others = found.filter((one) => one !== bug)
    hits += found.length - others.length
    beside += others.length
    say([`${name}: ${found.includes(bug) ? 'found' : 'MISSED'}`, ...others].join(', and '))
  }
  const cells = wrongCores.length * (gallery.length - 1)
  say(
    `${hits} of ${wrongCores.length} wrong cores are found by the run of their bug; of the ${cells} other cells ${beside} say "has it".`,
  )
  return hits === wrongCores.length ? 0 : 1
}

/** Checks that an adapter's results name the commands that it was given. A misnamed result could not be checked. */
import type { AdapterInput, EventResponse } from '../trace/Adapter.ts'
import { show } from '../trace/explain.ts'
import { commandOf } from '../trace/Requests.ts'

/** The commands that one cluster has been given. */
export interface SubmittedCommands {
  readonly add: (input: AdapterInput) => void
  /** Describes the first result in a response that names an unknown command, if there is one. */
  readonly findMisnamed: (response: EventResponse) => string | undefined
}

export const createSubmittedCommands = (): SubmittedCommands => {
  const commands = new Set<string>()
  return {
    add: ({ args }) => {
      if (args?.v !== undefined) commands.add(args.v)
    },
    findMisnamed: (response) => {
      if (!('state' in response)) return undefined
      const { results = {}, state } = response
      if (results.arrived !== undefined)
        return 'results has the key "arrived", expected only outcomes; remove it, because fuzz records each arrival itself'
      // If the log has the wrong command too, the fault may be in the Raft, and the conformance check reports it.
      const isKnown = (command: string): boolean =>
        commands.has(command) ||
        (state.log ?? state.logTail?.entries ?? []).some(({ value }) => value === command)
      for (const outcome of ['succeeded', 'failed', 'unknown'] as const) {
        const unknown = results[outcome]?.map(commandOf).find((command) => !isKnown(command))
        if (unknown === undefined) continue
        const latest = [...commands].at(-1)
        const example = latest === undefined ? '' : `, such as ${show(latest)}`
        return `results.${outcome} contains ${show(unknown)}, expected a command that this cluster was given${example}; name each command exactly as in "args.v", and forget the waiting commands on "init" and "reset"`
      }
      return undefined
    },
  }
}

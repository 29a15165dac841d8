import type { ProcessClient } from '../../../fuzz/Client.ts'

const EVENTS_PER_PROCESS = 3000

/**
 * Returns a client that replaces its process now and then, between runs. Go cannot kill the goroutines of a
 * crashed server, so one process would grow for as long as the search lasts.
 */
export const replacingProcesses = (client: ProcessClient): ProcessClient => {
  let events = 0
  return {
    ...client,
    begin: async (cluster) => {
      if (events >= EVENTS_PER_PROCESS) {
        events = 0
        await client.close()
      }
      return client.begin(cluster)
    },
    send: (input) => {
      events++
      return client.send(input)
    },
  }
}

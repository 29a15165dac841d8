/** Draws the diagrams in docs/pictures from the scenarios and from the Figure 16 simulation. */
import { figure16 } from '../timing/Figure16.ts'
import { plotOf } from '../timing/Plot.ts'
import { chartOf } from './Chart.ts'
import { drawChart } from './ChartDrawing.ts'
import { drawLogs } from './Logs.ts'
import { drawRoles } from './Roles.ts'
import { runScenarioFile } from './scenarios.ts'
import { drawTerms } from './Terms.ts'

interface ChartSource {
  readonly scenario: string
  readonly title: string
  /** The range of scenario steps to draw, counting from 1. */
  readonly from: number
  readonly to: number
}

const charts: Readonly<Record<string, ChartSource>> = {
  DeposedLeader: {
    scenario: 'Terms/DeposedLeader',
    title: 'A partitioned leader discovers a higher term',
    from: 1,
    to: 14,
  },
  Wins: {
    scenario: 'LeaderElection/Wins',
    title: 'A candidate wins an election',
    from: 1,
    to: 20,
  },
  NobodyWins: {
    scenario: 'LeaderElection/NobodyWins',
    title: 'A split vote leads to a new election in the next term',
    from: 1,
    to: 30,
  },
  ConflictingSuffix: {
    scenario: 'LogReplication/ConflictingSuffix',
    title: 'A leader finds the last entry at which a follower’s log matches its own',
    from: 53,
    to: 71,
  },
  CrashBetweenEffects: {
    scenario: 'Restart/CrashBetweenEffects',
    title: 'A server crashes before and after persisting its vote',
    from: 1,
    to: 12,
  },
  DuplicatedAndReordered: {
    scenario: 'LogReplication/DuplicatedAndReordered',
    title: 'Delayed and duplicated AppendEntries requests',
    from: 6,
    to: 13,
  },
  ReturnsWithoutPreVote: {
    scenario: 'PreVote/ReturnsWithoutPreVote',
    title: 'Without PreVote, a rejoining server’s higher term deposes the leader',
    from: 20,
    to: 31,
  },
  ReturnsWithPreVote: {
    scenario: 'PreVote/ReturnsWithPreVote',
    title: 'With PreVote, a rejoining server does not disrupt the leader',
    from: 26,
    to: 38,
  },
  AloneMayBlock: {
    scenario: 'PreVote/AloneMayBlock',
    title: 'Without CheckQuorum, a leader that receives no responses blocks its own replacement',
    from: 19,
    to: 28,
  },
  LeaderStepsDown: {
    scenario: 'CheckQuorum/LeaderStepsDown',
    title: 'A leader steps down after losing contact with a quorum, and a new leader is elected',
    from: 15,
    to: 27,
  },
  RemovedServer: {
    scenario: 'CheckQuorum/RemovedServer',
    title: 'A removed server starts an election, and its requests are disregarded',
    from: 15,
    to: 29,
  },
  HandsOver: {
    scenario: 'LeadershipTransfer/HandsOver',
    title: 'A leader transfers leadership to a follower',
    from: 17,
    to: 31,
  },
  NewServerCatchesUp: {
    scenario: 'Membership/NewServerCatchesUp',
    title: 'A new server catches up as a learner before it becomes a voter',
    from: 15,
    to: 38,
  },
  LeaderRemovesItself: {
    scenario: 'Membership/LeaderRemovesItself',
    title: 'A leader removes itself from the cluster',
    from: 15,
    to: 22,
  },
  ConfigurationRolledBack: {
    scenario: 'Membership/ConfigurationRolledBack',
    title: 'An uncommitted configuration is rolled back',
    from: 15,
    to: 26,
  },
  Figure10: {
    scenario: 'JointConsensus/Figure10',
    title: 'Candidates using C-old and C-old,new compete in the same term',
    from: 10,
    to: 23,
  },
  Figure11: {
    scenario: 'JointConsensus/Figure11',
    title: 'A membership change from C-old through C-old,new to C-new',
    from: 15,
    to: 30,
  },
}

/** A panel that draws the logs at one `show` command of a scenario. */
interface PanelSource {
  readonly scenario: string
  /** The number of the `show` command, counting from 1. */
  readonly show: number
  readonly title: string
}

const numbered = (scenario: string, shows: readonly number[]): readonly PanelSource[] =>
  shows.map((show, k) => ({ scenario, show, title: `(${k + 1})` }))

const logs: Readonly<
  Record<string, { readonly title: string; readonly panels: readonly PanelSource[] }>
> = {
  Figure7: {
    title: 'The logs of the leader of term 8 and its six followers',
    panels: [{ scenario: 'LogReplication/Figure7', show: 2, title: 'Start of term 8' }],
  },
  JointLogs: {
    title: 'The logs during a membership change from C-old through C-old,new to C-new',
    panels: numbered('JointConsensus/Figure11', [1, 2, 3, 4]),
  },
  RolledBackLogs: {
    title: 'The logs as an uncommitted configuration is rolled back',
    panels: numbered('Membership/ConfigurationRolledBack', [1, 2, 3]),
  },
  Figure8: {
    title: 'An entry that is stored on a majority can still be overwritten until it is committed',
    panels: [
      { scenario: 'Commitment/Figure8d', show: 2, title: '(a)' },
      { scenario: 'Commitment/Figure8d', show: 3, title: '(b)' },
      { scenario: 'Commitment/Figure8d', show: 4, title: '(c)' },
      { scenario: 'Commitment/Figure8d', show: 5, title: '(d)' },
      { scenario: 'Commitment/Figure8e', show: 5, title: '(e)' },
    ],
  },
}

const drawMessages = ({ scenario, title, from, to }: ChartSource): string =>
  drawChart(chartOf(runScenarioFile(`${scenario}.scenario`), from, to), title)

const panelOf = ({ scenario, show, title }: PanelSource) => {
  const shows = runScenarioFile(`${scenario}.scenario`).moments.filter(({ command }) =>
    command.startsWith('show'),
  )
  const cluster = shows[show - 1]?.cluster
  if (cluster === undefined)
    throw new Error(`${scenario} has no show command number ${show}; it has only ${shows.length}`)
  return { title, cluster }
}

export const pictures = (): ReadonlyMap<string, string> => {
  const terms = drawTerms(
    runScenarioFile('Terms/OneAfterAnother.scenario'),
    'Four consecutive terms',
  )
  return new Map([
    ...Object.entries(charts).map(([name, chart]) => [`${name}.svg`, drawMessages(chart)] as const),
    ...Object.entries(logs).map(
      ([name, { title, panels }]) => [`${name}.svg`, drawLogs(panels.map(panelOf), title)] as const,
    ),
    ['OneAfterAnother.svg', terms],
    ['Roles.svg', drawRoles()],
    ['Figure16.svg', plotOf(figure16())],
  ])
}

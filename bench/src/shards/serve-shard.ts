/** The inside of a process that `Shards` has started: it serves a game, reports to its parent, and ends with it. */

import {
  type Rules,
  type ServeClusterOptions,
  type ServeOptions,
  type Server,
  serve,
  stopOnSignals,
} from '@tickmesh/server'
import type { Game, Shape } from '@tickmesh/shared'
import { answerParent, reportToParent, setupFromParent } from '../parent.ts'
import { machineMs } from './machine-ms.ts'
import {
  NO_STATUS,
  type Question,
  type ShardEvent,
  type ShardOptions,
  type ShardReport,
  type ShardStatus,
} from './shard-messages.ts'

/** `stopOnSignals` kills a late shard by the real clock, but a bench may slow the others. So the parent sets the limit. */
const WATCHDOG_MS = 3_600_000

const send: (report: ShardReport) => void = reportToParent
const given = setupFromParent<ShardOptions & { readonly cluster: ServeClusterOptions }>()

interface ProgramOptions<S extends Shape> extends Omit<ServeOptions, 'cluster'> {
  /** How often the parent gets the status. */
  readonly statusMs?: number
  /** Further questions that the parent can ask with `Shard.ask`. */
  readonly questions?: Readonly<Record<string, (server: Server<S>, ...args: string[]) => unknown>>
}

/** Returns the option `variant` that the parent has given. */
export function variantOfGame<Variant extends object>(): Variant {
  return (given.variant ?? {}) as Variant
}

/** Adds an event to the parent's `Shard.events`. */
export function tell(event: string, details: Partial<ShardEvent> = {}): void {
  const { level = 'info', message = '', room = '', player = '', value = 0 } = details
  send({ report: 'event', event, level, message, room, player, value, atMs: machineMs() })
}

export async function serveShard<S extends Shape>(
  game: Game<S>,
  rules: Rules<S>,
  { statusMs = 50, questions, ...options }: ProgramOptions<S> = {},
): Promise<Server<S>> {
  const { variant, command, ...parents } = given
  const server = await serve(game, rules, {
    host: '127.0.0.1',
    development: false,
    log: (line) => tell(line.event, line),
    ...options,
    ...parents,
    cluster: { ...parents.cluster, onRoomLost: (room) => tell('hook-lost', { room }) },
  })
  let reporting: NodeJS.Timeout | undefined
  const answers: ProgramOptions<S>['questions'] = {
    create: async ({ cluster }, id) => (await cluster?.create({ id }))?.kind,
    close({ rooms }, id) {
      const room = rooms.get(id)
      room?.call(() => room.close())
    },
    endProven: ({ cluster }, shardId) => cluster?.endProven(shardId),
    async move({ cluster }, room, to) {
      const fromMs = machineMs()
      return { outcome: await cluster?.move(room, to), ms: machineMs() - fromMs }
    },
    // A bench that measures CPU time stops the reports, and then asks for the status when it needs one.
    stopReporting: () => clearInterval(reporting),
    report: () => send(statusOf(server)),
    ...questions,
  }
  answerParent({
    answer({ question, args }: Question) {
      const answer = answers[question]
      if (answer === undefined) throw new Error(`this shard has no answer to "${question}". Add it to \`questions\`.`)
      return answer(server, ...args)
    },
  })
  stopOnSignals({ drain: () => server.drain() }, { timeoutMs: WATCHDOG_MS })
  reporting = setInterval(() => send(statusOf(server)), statusMs)
  return server
}

function statusOf({ url, cluster }: Pick<Server, 'url' | 'cluster'>): ShardStatus {
  const status = cluster?.status()
  if (cluster === undefined || status === undefined) return { ...NO_STATUS, url, address: cluster?.address ?? '' }
  const { life: shardId, views, standby, moves } = status
  const members = (views.view?.members ?? []).flatMap(({ name, draining }) => (draining ? [] : name))
  return {
    report: 'status',
    url,
    address: cluster.address,
    shardId,
    hasLease: views.leaseLeftMs > 0,
    view: views.view?.number ?? 0,
    members: members.sort().join(),
    authority: views.authority,
    rooms: standby.rooms.map(({ id, tick, epoch, holders }) => {
      const standbys = holders.flatMap(({ state, life }) => (state === 'holding' ? life : []))
      return { id, tick, epoch, standbys }
    }),
    listed: [...(cluster.lobby?.rooms() ?? [])].map(({ id, owner, epoch, state }) => ({ id, owner, epoch, state })),
    moving: moves.moving.length + moves.inLine + moves.stranded,
    replayMs: cluster.hosting.replayMs,
  }
}

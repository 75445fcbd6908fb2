/** Measures how much a cluster can take at once: calls, ranked matches and quick matches. */

import { drawRoomId } from '../../../../server/src/core/invite-code.ts'
import {
  MAX_REPORTED,
  QUEUE,
  readSearches,
  readSearchStates,
  type Search,
} from '../../../../server/src/lobby/matchmaking/queue-messages.ts'
import { RankedQueues } from '../../../../server/src/lobby/matchmaking/ranked-queues.ts'
import { type Fleet, MODES } from './fleet.ts'
import { type GameShard, VERSION } from './game-shard.ts'

const CALLS = 10_000
const CALLS_MS = 1_000
/** Enough for 600 duels a second. */
const RANKED_PER_SECOND = 1_200
const RANKED_WARM_UP_MS = 1_500
const RANKED_MS = 2_000
const REPORT_MS = 1_000
const CROWD_PATIENCE_MS = 15_000

/** One shard calls another. */
export function measureCalls(fleet: Fleet) {
  const [from, to] = fleet.shards.slice(-2)
  if (from === undefined || to === undefined) throw new Error('calls need two shards')
  let answered = 0
  to.node.services.calls.handle('echo', (body, _from, _nowMs, answer) => answer({ ok: true, body }))
  const stop = fleet.repeat((1000 * CALLS) / CALLS_MS, () =>
    from.call((node, nowMs) =>
      node.services.calls.ask(to.node.life, 'echo', 0, nowMs, ({ ok }) => ok && answered++, 500),
    ),
  )
  fleet.rig.run(CALLS_MS - 1)
  stop()
  fleet.rig.run(1_000)
  return { callsAnswered: answered }
}

/** Players of equal skill queue for duels. The rooms end afterwards. */
export function measureRanked(fleet: Fleet) {
  const { rig, shards } = fleet
  const matchmaker = shards.find(({ node }) => node.life === node.services.singleton)
  if (matchmaker === undefined) throw new Error('no shard makes matches')
  const opened: string[] = []
  answerQueue(fleet, matchmaker, opened)
  const pool = { queue: 'duel', version: VERSION, teams: 2, size: 1 }
  const queues = shards.map((shard) => ({ shard, waiting: new Map<Search, number>() }))
  let accounts = 0
  let turn = 0
  const stopPlayers = fleet.repeat(RANKED_PER_SECOND, () => {
    const id = `ranked-${accounts++}`
    const search = { id, account: id, name: '', skill: 25, pool, waitedMs: 0, isCancelled: false }
    fleet.draw(queues).waiting.set(search, rig.nowMs)
  })
  const stopReports = fleet.repeat((1000 * shards.length) / REPORT_MS, () => {
    const queue = queues[turn++ % queues.length]
    if (queue !== undefined) report(queue.shard, matchmaker, queue.waiting)
  })
  rig.run(RANKED_WARM_UP_MS)
  const before = opened.length
  rig.run(RANKED_MS)
  const rankedPerSecond = (1000 * (opened.length - before)) / RANKED_MS
  stopPlayers()
  stopReports()
  rig.run(500)
  for (const id of opened) fleet.end(id)
  rig.run(1_500)
  return { rankedPerSecond }
}

function answerQueue({ rig }: Fleet, shard: GameShard, opened: string[]): void {
  const queues = new RankedQueues({
    lobby: shard.node.lobby,
    drawId: () => drawRoomId(() => rig.random.uint32()),
    open: (roster, { version }, done) =>
      rig.after(0, () =>
        shard.call((node, nowMs) =>
          node.rooms.create({ id: roster.id, attributes: { roster }, version }, nowMs, ({ kind }) => {
            const isOpen = kind === 'here' || kind === 'there'
            if (isOpen) opened.push(roster.id)
            done(isOpen)
          }),
        ),
      ),
  })
  shard.node.services.calls.handle(QUEUE, (body, _from, nowMs, answer) =>
    answer({ ok: true, body: queues.report(readSearches(body) ?? [], nowMs) }),
  )
}

/** `waiting` has the time at which each search began. */
function report(shard: GameShard, matchmaker: GameShard, waiting: Map<Search, number>): void {
  shard.call((node, nowMs) => {
    for (const all = [...waiting]; all.length > 0;) {
      const batch = all.splice(0, MAX_REPORTED)
      const searches = batch.map(([search, fromMs]) => ({ ...search, waitedMs: Math.round(nowMs - fromMs) }))
      node.services.calls.ask(matchmaker.node.life, QUEUE, searches, nowMs, (answer) => {
        const states = (answer.ok && readSearchStates(answer.body)) || []
        for (const [at, [search]] of batch.entries()) if (states[at]?.room !== undefined) waiting.delete(search)
      })
    }
  })
}

/** All players ask for a quick match at the same moment. */
export function measureCrowd(fleet: Fleet, players: number) {
  const { rig } = fleet
  const fromMs = rig.nowMs
  let seated = 0
  for (let n = 0; n < players; n++) fleet.seek(fleet.draw(fleet.shards), n % MODES, () => seated++)
  while (seated < players && rig.nowMs < fromMs + CROWD_PATIENCE_MS) rig.run(5)
  const seconds = (rig.nowMs - fromMs) / 1000
  return { seatsPerSecond: seated / seconds, crowdSeconds: seated === players ? seconds : Number.NaN }
}

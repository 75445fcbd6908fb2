/** Checks the played matches after the cluster has recovered: all pages are connected, and show what they may see. */
import { differs } from '../game/feature.ts'
import { rowsOf, worldOf } from '../game/world-rows.ts'
import type { ClientSession } from './client-session.ts'
import type { GameplayDriver } from './gameplay-driver.ts'
import { ownerOf } from './owners.ts'
import type { SimPlayer } from './player.ts'

/** A client's tick may differ from its room's by this many. */
const FAR_TICKS = 30
const SPECTATOR_TICKS = 20
const MAX_UNCOMMITTED_TICKS = 40

export function wrongInPlay(play: GameplayDriver): string[] {
  const wrong = [
    ...play.stage.players.flatMap((player) => wrongWithPlayer(play, player)),
    ...play.stage.running().flatMap(({ id }) => wrongInRoom(play, id)),
  ]
  return wrong.length > 0 ? wrong : play.stage.features.flatMap((feature) => feature.whatIsWrong?.() ?? [])
}

/**
 * Returns how many players find their room full while it keeps a seat that no page has. That happens if a client
 * gives up its join before the welcome, or an owner does not hear that a player leaves. The next owner waits for the grace time.
 */
export function waitingForSeats(play: GameplayDriver): number {
  return play.stage.players.filter(({ page, roomId, joinError }) => {
    if (page !== undefined || !joinError.startsWith('ROOM_FULL')) return false
    const seated = [...(play.stage.roomOf(roomId)?.players.values() ?? [])]
    return seated.some(({ connected, id }) => !connected && !play.stage.pages().some((other) => other.id === id))
  }).length
}

function wrongWithPlayer(play: GameplayDriver, { page, pages, roomId, account, joinError }: SimPlayer): string[] {
  if (page === undefined) return [`${roomId} ${account} has not joined: ${joinError}`]
  const { state, reason } = page.room.connection
  if (state !== 'connected') return [`${page.name} is not connected: ${reason?.code}`]
  return pages.size > 1 ? [`${account} has ${pages.size} tabs`] : wrongOnPage(play, page)
}

function wrongOnPage(play: GameplayDriver, page: ClientSession): string[] {
  const { room, name } = page
  const core = ownerOf(play.options.machines, room.id)?.process?.played.host.runner.roomNamed(room.id)
  if (core === undefined) return [`no shard runs ${room.id}`]
  const { serverTick } = room.stats
  const { tick } = core.forRules
  if (tick - serverTick > FAR_TICKS + (page.isSpectator ? SPECTATOR_TICKS : 0))
    return [`${name} is at tick ${serverTick}, but the room at ${tick}`]
  // A resting client counts ticks by its own clock, so it gets further and further ahead of a shard whose clock is far too slow.
  const mayBeAt = tick + (play.options.wildClocks && play.has('rest') ? FAR_TICKS + tick / 10 : 0)
  // A resting room stores the snapshots of skipped ticks only when it wakes up.
  const ints = core.match.history.find(serverTick <= mayBeAt ? Math.min(serverTick, core.match.tick) : serverTick)
  if (ints === undefined && page.isSpectator) return []
  if (ints === undefined) return [`${name} is at tick ${serverTick}, which ${room.id} does not have`]
  const [world, seen] = [worldOf(core.match.sim.world, ints), rowsOf(room.debug.server)]
  const expected = rowsOf(world).flatMap((row) => {
    for (const feature of play.stage.features) feature.project?.(row, page, world)
    const { shown, ...fields } = row
    return shown === 'no' || (shown === 'either' && !seen.some(({ id }) => id === row.id)) ? [] : fields
  })
  return [
    ...differs(`the state of ${name} in tick ${serverTick}`, seen, expected),
    ...differs(`the attributes of ${name}`, sorted(room.attributes), sorted(core.forRules.attributes)),
  ]
}

const sorted = (attributes: object) => Object.entries(attributes).sort(([a], [b]) => a.localeCompare(b))

function wrongInRoom(play: GameplayDriver, id: string): string[] {
  const { node, played } = ownerOf(play.options.machines, id)?.process ?? {}
  const [match, core] = [play.stage.matches.of(id), played?.host.runner.roomNamed(id)]
  if (match === undefined || core === undefined) return [`${id} is not running`]
  if (core.saves?.isWaking === true) return [`${id} waits for its saved world`]
  const { tick, sim } = core.match
  const wrong = play.stage.checkWorld(worldOf(sim.world)).map((problem) => `${id}: ${problem}`)
  const hasOthers = (node?.view?.members.filter(({ draining }) => !draining).length ?? 0) > 1
  if (hasOthers && tick - match.committedTick > MAX_UNCOMMITTED_TICKS)
    wrong.push(`${id} is at tick ${tick}, but only ticks up to ${match.committedTick} are committed`)
  return wrong
}

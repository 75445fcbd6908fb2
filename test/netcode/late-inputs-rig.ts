/** A match in which one player follows a script of inputs by tick, on a connection that can stall. */
import { Lab } from '../../tickmesh/src/testing/lab.ts'
import { FrozenLink } from './frozen-link.ts'

export const TICK_MS = 1000 / 60
/** By this tick, the client has measured its connection. */
export const START = 150

/** `script(tick)` returns the input of a tick, counted from `START`. `link`: 'ordered', 'delayed' or 'lost' datagrams. */
export async function scriptedMatch(game, rules, script, { link = 'ordered', server = {}, client = {} } = {}) {
  const log = []
  const lab = new Lab({ game, rules, seed: 1, log: (line) => log.push(line), ...server })
  const [uplink, downlink] = [new FrozenLink(link === 'lost'), new FrozenLink(link === 'lost')]
  const path = { rttMs: 40, ordered: link === 'ordered' }
  let [room, sampledTick] = [undefined, -1]
  const sample = () => {
    const tick = (room?.client.prediction.inputTick ?? 0) + 1
    const input = { ...script(Math.max(-1, tick - START)) }
    // The client samples several times in a tick.
    if (tick === sampledTick) for (const { name } of game.presses) delete input[name]
    sampledTick = tick
    return input
  }
  room = await lab.join({ path, room: 'main', sample, tapClient: uplink.tap, tapServer: downlink.tap, ...client })
  const { match, seats } = lab.host.runner.roomNamed('main')
  const until = (tick) => lab.runUntil(() => match.tick >= START + tick, 60_000)
  const [played, withdrawn] = [[], []]
  for (const { name } of game.events) {
    room.onEvent(name, () => played.push(name))
    room.onEventWithdrawn(name, () => withdrawn.push(name))
  }
  await until(-20)
  const before = room.stats.ownCorrections
  return {
    lab,
    room,
    match,
    log,
    played,
    withdrawn,
    uplink,
    downlink,
    until,
    world: match.sim.world.byName,
    player: seats.players[0].forRules,
    corrections: () => room.stats.ownCorrections - before,
    /** Holds up the player's messages between these ticks of the server. */
    async stall(from, to, links = [uplink]) {
      await until(from)
      for (const one of links) one.freeze()
      await until(to)
      for (const one of links) one.thaw()
    },
  }
}

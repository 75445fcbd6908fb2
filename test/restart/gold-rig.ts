/** The gold game on `hostsRig`. A failure test begins with `annPlays`, or with `goldRig` if it starts the servers itself. */
import { goldGame } from './gold-game.ts'
import { hostsRig } from './hosts-rig.ts'

/** What the bank has after `annPlays`, one sale, and the end of the match: the prize, the sale, and the rest of the bag. */
export const ALL_PAID = [1, 10, 90]

/** `host` goes to `hostsRig`, `rules` and `prize` to `goldGame`, and the other options to each server. */
export function goldRig({ host = {}, rules = {}, prize = 0, ...options } = {}) {
  const rig = hostsRig(host)
  const gold = goldGame(rules, prize)
  const start = (changes) =>
    rig.start({ game: gold.game, rules: gold.rules, rewindsRooms: true, ...options, ...changes })
  const enter = (name, room = 'den', game = gold.game, more = {}) => rig.player(name, room, game, more)
  /** The gold in the player's save, as another room loads it. */
  const saved = async (name = 'ann', game = gold.game) => (await (await enter(name, 'inn', game)).ask('look')).gold
  /** The same, after waiting for a dead server's locks. */
  const bagOf = (name, game, tries = 8) =>
    tries === 1 ? saved(name, game) : saved(name, game).catch(() => bagOf(name, game, tries - 1))
  /** Starts the first server, where Ann plays in "den" for a second. */
  async function play(changes = {}) {
    const first = start(changes)
    const ann = await enter('ann', 'den', changes.game)
    await rig.run(1_000)
    gold.calls.length = 0
    return { ...all, first, ann }
  }
  const all = { ...gold, rig, start, enter, saved, bagOf, play }
  return all
}

export const annPlays = (setting) => goldRig({ prize: 1, ...setting }).play()

/** The gold game with an entry fee, and a client that retries over links that a test can break. In virtual time. */
import { joinThrough } from '@tickmesh/client'
import { NetError } from 'tickmesh'
import { give, goldGame } from './gold-game.ts'
import { goldRig } from './gold-rig.ts'

const LOST = { code: 'CONNECTION_LOST', message: '' }
export const fee = (_room, player) => give(player, -3)

const { version, toServer } = goldGame()
export const game = version({
  maxPlayers: 2,
  attributes: { room: { guests: 0 }, player: { fee: 0 } },
  messages: { toServer, toClient: { greeted: {} } },
})

/** `onJoin` runs for Bob. It gets `wait`, which returns a promise that `goOn` resolves. */
export function table(onJoin, { rules: more, server: options } = {}) {
  const [gates, calls, links] = [[], [], []]
  const wait = () => new Promise((resolve) => gates.push(resolve))
  const isBob = ({ identity }) => !['ann', 'eve'].includes(identity)
  const rules = {
    onCreate() {},
    onJoin: (room, player) => (isBob(player) && calls.push('join') ? onJoin(room, player, wait) : undefined),
    onLeave: (_room, player, { code }) => void (isBob(player) && calls.push(`leave ${code}`)),
    ...more,
  }
  const { rig, start, booked } = goldRig({ game, rules, ...options })
  start()
  const self = {
    ...{ rig, calls, links, booked },
    /** While this is true, no dial succeeds. */
    isOffline: false,
    room: (id = 'den') => rig.route().host.runner.roomNamed(id),
    /** Calls `join` for Bob. `wrap` gets his first link. Resolves to the room, or to the code of the error. */
    join(wrap = (link) => link, given = {}) {
      const dial = async () => {
        if (self.isOffline) throw new NetError('CONNECT_FAILED', 'there is no network.')
        const link = await rig.dial()
        return links.push(link) === 1 ? wrap(link) : link
      }
      const asked = { auth: 'bob', room: 'den', retryMs: 60_000, onRetry() {}, ...given }
      return joinThrough(game, 'ws://den.test/', rig.clientHost(), dial, asked).catch(({ code }) => code)
    },
    untilWaiting: () => rig.run(8_000, () => gates.length > 0),
    async goOn() {
      for (const open of gates.splice(0)) open()
      for (let turn = 0; turn < 100; turn++) await undefined
    },
    /** Lets time pass, and answers each `wait`, until the join is over. */
    finish(joining) {
      return rig.finish(joining, () => void gates.splice(0).map((open) => open()))
    },
    async disconnect() {
      links.at(-1).close(LOST)
      await rig.run(30)
    },
    /** The next server has the journal. */
    async crash() {
      await rig.run(300)
      gates.length = 0
      rig.route().kill()
      start()
    },
    /** The next server has only the database. */
    async loseMatch(id = 'den') {
      await rig.finish(self.room(id).saves.run.whenSaved())
      gates.length = 0
      rig.route().kill()
      rig.route().files.clear()
      start()
    },
    async deploy() {
      await rig.route().stop(5_000)
      gates.length = 0
      start()
    },
    timeout: () => rig.run(10_100),
    /** Reads Bob's gold in another room, where he pays nothing. */
    async gold() {
      onJoin = () => {}
      const bob = await self.finish(self.join(undefined, { room: 'bank' }))
      return (await rig.finish(bob.request('look', {}))).gold
    },
  }
  return self
}

/** When all clients are inactive, the server disconnects them. A client reconnects at its next input. */

import { button, defineCharacter, defineGame, defineRules, press } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { expect, it } from 'vitest'
import { ClientParking } from '../../server/src/host/client-parking.ts'

const PARK_MS = 2_000
const game = defineGame({
  id: 'den',
  tickRate: 20,
  input: { run: button(), jump: press() },
  entities: {},
  messages: { toServer: { dig: {} } },
})

const purse = defineCharacter({ initial: { gold: 0 } })

function den(graceMs = 10_000) {
  const gold: number[] = []
  const rules = defineRules(game, {
    character: purse,
    onJoin: (_room, player) => void gold.push(purse.of(player).gold),
    messages: { dig: (_room, player) => void purse.change(player, (own) => own.gold++) },
  })
  const parking = new ClientParking(PARK_MS, () => {})
  const lab = new Lab({ game, rules, seed: 1, development: false, parking, graceMs, spectators: {} })
  const join = async (ordered = true, more = {}) => {
    const path = { rttMs: 40, ordered }
    const tab = { run: false, dials: 0 }
    const redials = () => {
      tab.dials++
      return path
    }
    const room = await lab.join({ path, displayHz: 0, sample: () => ({ run: tab.run }), redials, ...more })
    return Object.assign(tab, { room })
  }
  return { lab, join, gold, parking }
}

type Tab = Awaited<ReturnType<ReturnType<typeof den>['join']>>
const ACTS: [string, (tab: Tab) => unknown][] = [
  ['a held input', (tab) => Object.assign(tab, { run: !tab.run })],
  ['a press', ({ room }) => room.press('jump')],
  ['a message', ({ room }) => room.send('dig', {})],
]

it.each(ACTS)('%s keeps all clients connected, and brings a parked one back to its seat', async (_name, act) => {
  const { lab, join, parking } = den()
  const [active, waiting] = [await join(), await join(false)]
  const tabs = [active, waiting, await join(true, { spectateMs: 0 })]
  const states = () =>
    tabs.map(({ room: { connection }, dials }) => `${connection.parked ? 'parked' : connection.state} ${dials}`)
  // A key that stays down is no activity.
  waiting.run = true
  for (let n = 0; n < 3; n++) {
    act(active)
    await lab.run(PARK_MS - 500)
  }
  expect(states()).toEqual(['connected 0', 'connected 0', 'connected 0'])
  await lab.run(5_000)
  expect(states()).toEqual(['parked 0', 'parked 0', 'parked 0'])
  expect([lab.host.stats.connections, parking.seats]).toEqual([0, 2])
  act(active)
  await lab.run(1_000)
  expect(states()).toEqual(['connected 1', 'parked 0', 'parked 0'])
  expect(parking.seats).toBe(1)
  await lab.run(2 * PARK_MS)
  expect(states()[0]).toBe('parked 1')
})

it.each([0, 1_000])('a player whose grace period of %i ms is over joins again, with its saves', async (graceMs) => {
  const { lab, join, gold } = den(graceMs)
  const tab = await join()
  tab.room.onClose(() => void tab.room.joinAgain())
  tab.room.send('dig', {})
  await lab.run(40_000)
  expect([lab.host.stats.rooms, tab.dials, tab.room.open]).toEqual([0, 0, true])
  tab.run = true
  await lab.run(1_500)
  expect(gold).toEqual([0, 1])
})

/** Plays one short deploy again and again, and each time kills the server at another write to its disk or its handover. */
import { describe, expect, it } from 'vitest'
import { rounds } from '../../scripts/rigs/rounds.ts'
import { coinsOn, purseIn } from './coin-census.ts'
import { purse, TOWN } from './coin-game.ts'
import { hostsRig } from './hosts-rig.ts'

const SEATS = [TOWN, TOWN, 'cave-1', 'cave-1']
const HANDOVER_WRITES = ['writeHandover', 'swapHandover']
/** The new server replaces its journals and deletes the handover within this time. */
const PROVED_MS = 6_000

/** Kills the server at the write with this number, and starts another on its volume. Returns the names of all writes. */
async function deploy(setUp, killAt = -1) {
  const rig = hostsRig(setUp)
  const [writes, onVolume, answers] = [[], [], []]
  const start = (volume) => {
    const line = (store) => ({
      ask(name, given, done) {
        const isWrite = HANDOVER_WRITES.includes(name)
        if (isWrite) rig.beforeWrite(server, `send ${name}`)
        if (server.isAlive) store.ask(name, given, done)
        if (isWrite && server.isAlive) rig.beforeWrite(server, `await ${name}`)
      },
    })
    const server = rig.start({ line, volumeOf: onVolume[volume] })
    onVolume[volume] = server
  }
  let volume = 0
  const run = async (ms, isDone = () => false) => {
    await rig.run(ms, () => isDone() || !onVolume[volume].isAlive)
    if (onVolume[volume].isAlive) return
    start(volume)
    await rig.run(ms, isDone)
  }
  start(0)
  const clients = []
  for (const [at, room] of SEATS.entries()) clients.push(await rig.join(`trader-${at}`, room))
  const trade = async (act, isDurable) => {
    // A request whose handler was waiting for its save gets MOVED, but has been applied.
    const note = ({ code }) => answers.push(code === undefined || (isDurable && code === 'MOVED') ? 'answered' : code)
    for (const client of clients) client.request('act', { act, isDurable }).then(note, note)
    await run(10_000, () => answers.length === act * clients.length)
  }
  const seats = () =>
    SEATS.map((id) => [...(rig.route().host.rooms.get(id)?.players.values() ?? [])].map((player) => player.id))
  const before = seats()

  rig.beforeWrite = (server, what) => writes.push(what) - 1 === killAt && server.kill()
  await trade(1, true)
  await trade(2, false)
  const writesBeforeStop = writes.length
  await rig.route().stop()
  // If the stop was cut short, only the old volume may have the matches.
  if (!setUp.hasVolume && (killAt < writesBeforeStop || killAt >= writes.length)) volume++
  start(volume)
  await trade(3, false)
  await run(PROVED_MS)
  rig.beforeWrite = () => {}
  await trade(4, true)

  const where = `killed at write ${killAt}: ${writes[killAt]}`
  const { rows, census } = rig.database
  const { rooms } = rig.route().host
  const errors = rig.lines.filter(({ level, message }) => level === 'error' && !message.includes('read after tick'))
  expect(writes.length, where).toBeGreaterThan(killAt)
  expect([rig.violations, errors, seats()], where).toEqual([[], [], before])
  expect(answers, where).toEqual(Array(4 * clients.length).fill('answered'))
  for (const player of [...rooms.values()].flatMap(({ players }) => [...players.values()])) {
    expect(purse.of(player), where).toEqual({ ...purseIn(rows, player.identity), lastAct: 4, gaps: [] })
  }
  const ground = rows.filter(({ key }) => key.startsWith('room:')).flatMap((row) => census.coinsIn(row))
  expect(coinsOn(rooms.get(TOWN).world), where).toEqual(ground)
  return writes
}

describe('a server that is killed at any write of a deploy', () => {
  it.each([
    ['on one volume', { hasVolume: true, sharesDatabase: false }],
    ['on one volume, with a shared database', { hasVolume: true, sharesDatabase: true }],
    ['from one volume to another', { hasVolume: false, sharesDatabase: true }],
  ])('%s, keeps every seat, coin and act', { tags: ['long'], timeout: 120_000 }, async (_, setUp) => {
    const writes = await deploy(setUp)
    expect(writes).toContain('rename town.journal.new')
    expect(writes.includes('await writeHandover')).toBe(setUp.sharesDatabase)
    for (let at = 0; at < writes.length; at += rounds(7, 1)) await deploy(setUp, at)
  })
})

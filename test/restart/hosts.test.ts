/** Players trade numbered coins while a host replaces the server. The database counts the coins after each transaction. */
import { describe, expect, it } from 'vitest'
import { purseIn } from '../../bench/src/saves/coins/coin-census.ts'
import { hasAct } from '../../bench/src/saves/coins/coin-game.ts'
import { CoinPlayer } from '../../bench/src/saves/coins/coin-player.ts'
import { searchSeeds } from '../../scripts/rounds.ts'
import { hostsRig } from './hosts-rig.ts'

async function stopThenStart(rig, old) {
  await old.stop()
  await rig.run(60_000 * rig.random.next() ** 3)
  return rig.start()
}

async function killThenStart(rig, old) {
  old.kill()
  await rig.run(3_000 * rig.random.next())
  return rig.start()
}

/** Clients reach the old server, then either, then the new one. */
async function overlap(rig, old) {
  const next = rig.start()
  for (const share of [0, 0.5, 1]) {
    rig.route = () => (rig.random.next() < share ? next : old)
    await rig.run(4_000 * rig.random.next())
  }
  await old.stop()
  return next
}

describe.each([
  ['stops and starts on a volume', {}, [stopThenStart]],
  ['kills and restarts on a volume', {}, [killThenStart]],
  ['does both on a volume, with PostgreSQL', { sharesDatabase: true }, [stopThenStart, killThenStart]],
  ['runs two servers that share only PostgreSQL', { sharesDatabase: true, hasVolume: false }, [overlap]],
])('a host that %s', (_, host, ways) => {
  it.each(searchSeeds(1, 8, 400))('loses no coin and no confirmed trade, with seed %i', async (seed) => {
    const rig = hostsRig({ seed, ...host })
    const { time, random, database } = rig
    if (seed % 2 === 0) Object.assign(database.line.weather, { delayMs: 60, doubled: 0.05, lostAnswers: 0.005 })
    let server = rig.start()
    const after = (ms, run) => time.at(time.now() + ms, run)
    const players = database.census.accounts.map(
      (account) => new CoinPlayer(account, { join: (room) => rig.enter(account, room), after, stepMs: 400 }, random),
    )
    for (const player of players) player.play()
    for (let round = 0; round < 4; round++) {
      await rig.run(3_000 + 5_000 * random.next())
      server = await ways[round % ways.length](rig, server)
      rig.route = () => server
    }
    database.line.heal()
    for (const player of players) player.state = 'resting'
    await rig.run(25_000)
    expect(players.flatMap(({ problem }) => problem ?? [])).toEqual([])
    await server.stop()

    expect(rig.violations).toEqual([])
    expect(rig.events()).toContain('matches-resumed')
    expect(rig.lines.filter(({ event }) => /not-resumed|run-lost|room-failed/.test(event))).toEqual([])
    expect(players.flatMap(({ accepted }) => accepted).length).toBeGreaterThan(20)
    for (const { account, accepted } of players)
      expect(accepted.filter(({ act }) => !hasAct(purseIn(database.rows, account), act))).toEqual([])
  })
})

/**
 * What an ordinary bug in `quest` costs a bystander, in virtual time. A production server with a journal and a database runs
 * the town. Ann and Cid run into the bug for a minute, while Bob, who has earned gold and walked off, stands in the village.
 * All round trips take 40 ms. A pause is a gap of over 150 ms between Bob's snapshots. Each row prints its figures.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { hostsRig } from '../hosts-rig.ts'
import { NoCoins } from '../market-rig.ts'
import { BUGS } from './bugs.ts'

const ROOT = join(import.meta.dirname, '../../..')
const PLAY_MS = 60_000
const MIN_PAUSE_MS = 150

async function patchedQuest(bug) {
  const folder = join(ROOT, `test-output/quest-bugs/${BUGS.indexOf(bug)}`)
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const part of ['src', 'map', 'package.json'])
    cpSync(join(ROOT, 'examples/starters/quest', part), join(folder, part), { recursive: true })
  for (const [file, text, replacement] of bug.edits) {
    const path = join(folder, 'src', file)
    const source = readFileSync(path, 'utf8')
    expect(source).toMatch(text)
    writeFileSync(path, source.replace(text, replacement))
  }
  return import(join(folder, 'src/server.ts'))
}

async function play(bug) {
  const { game, rules } = await patchedQuest(bug)
  const rig = hostsRig({ census: new NoCoins(1) })
  const { host } = rig.start({ game, rules, rewindsRooms: true })
  const world = () => host.rooms.get('main')?.world
  const heroOf = ({ client }) => world()?.hero.ownedBy(client.seat)
  const put = (player, { x, y }) => heroOf(player) && Object.assign(heroOf(player), { x, y }).teleported()
  async function enter(name) {
    const player = { move: { x: 0, y: 0 } }
    player.client = await rig.join(name, 'main', game, { sample: () => ({ move: player.move }) })
    player.client.onClose(({ code }) => Object.assign(player, { closed: code }))
    return player
  }
  const [ann, bob, cid] = [await enter('ann'), await enter('bob'), await enter('cid')]
  heroOf(bob).gold = 500
  bob.move = { x: 1, y: 0 }
  await rig.run(500)
  bob.move = { x: 0, y: 0 }
  await rig.run(1_000)
  const belongingsOf = (player) => {
    const { x, y, gold, bag } = heroOf(player)
    return { place: [x, y], gold, bag: JSON.stringify(bag.toArray()) }
  }
  const before = belongingsOf(bob)

  const endMs = rig.time.now() + PLAY_MS
  const isOver = () => rig.time.now() >= endMs || bob.closed !== undefined
  const pauses = []
  let last = { tick: 0, atMs: rig.time.now() }
  function watchBob() {
    const { serverTick: tick } = bob.client.stats
    const atMs = rig.time.now()
    if (tick === last.tick) return isOver()
    if (atMs - last.atMs > MIN_PAUSE_MS) pauses.push(Math.round(atMs - last.atMs))
    last = { tick, atMs }
    return isOver()
  }
  async function run(ms) {
    for (const untilMs = rig.time.now() + ms; rig.time.now() < untilMs && !isOver();)
      // A client predicts the same step. In a browser, its error only reaches the page's console.
      await rig.run(untilMs - rig.time.now(), watchBob).catch((error) => {
        if (!/quest-bugs.*client-sdk/s.test(error.stack)) throw error
      })
  }
  await bug.play?.({ ann, cid, world, heroOf, put, run, isOver })
  await run(PLAY_MS)

  const isThrownOut = bob.closed !== undefined
  if (isThrownOut) await rig.run(3_000)
  const back = isThrownOut ? await enter('bob').catch(() => undefined) : bob
  if (isThrownOut) await rig.run(100)
  const after = back && heroOf(back) && belongingsOf(back)
  return {
    errors: rig.events().filter((event) => event === 'step-failed' || event === 'hook-failed').length,
    pauses: pauses.length,
    longestMs: Math.max(0, ...pauses),
    totalMs: pauses.reduce((sum, ms) => sum + ms, 0),
    isThrownOut,
    isLockedOut: after === undefined,
    keepsPlace: after?.place.join() === before.place.join(),
    keepsItems: after && after.gold >= before.gold && after.bag === before.bag,
    others: [ann.closed, cid.closed],
  }
}

it.each(BUGS)('a bystander, if $name', async (bug) => {
  const cost = await play(bug)
  process.stdout.write(`${bug.name}\n  ${JSON.stringify(cost)}\n`)
  expect(cost.errors).toBeGreaterThan(0)
  expect(cost).toMatchObject({ pauses: 0, keepsItems: true, isThrownOut: false, keepsPlace: true })
})

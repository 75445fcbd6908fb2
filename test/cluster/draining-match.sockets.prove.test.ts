/** A shard stops while the only other one runs a newer version of the game, so its match can move nowhere. */
import { join } from '@tickmesh/client'
import { type ServeOptions, serve } from '@tickmesh/server'
import { defineGame, fixed, int } from '@tickmesh/shared'
import { afterEach, expect, it } from 'vitest'
import { freePort } from '../../scripts/rigs/free-ports.ts'

const KEYS = [Buffer.alloc(32, 7).toString('base64')]
const HOSTS = ['127.0.0.2', '127.0.0.3'] as const
const ends: (() => unknown)[] = []

const fields = { x: fixed(0, 1000, 1 / 256) }
const motion = (boat: { x: number }) => {
  boat.x = Math.min(1000, boat.x + 1)
}
const old = defineGame({ id: 'boats', input: {}, entities: { boat: { fields, motion } } })
const newer = defineGame({
  id: 'boats',
  input: {},
  entities: { boat: { fields: { ...fields, sails: int(0, 3) }, motion } },
})

afterEach(async () => {
  await Promise.all(ends.splice(0).map((end) => end()))
})

it('a match that no other shard can continue plays on until its shard stops', async () => {
  const [clusterPort, port] = [await freePort(), await freePort()]
  const optionsOf = (host: string): ServeOptions => {
    const others = { join: HOSTS.map((other) => `${other}:${clusterPort}`), found: [...HOSTS] }
    const cluster = {
      cluster: 'draining',
      keys: KEYS,
      dashboard: false,
      name: host,
      host,
      port: clusterPort,
      ...others,
    }
    return { host, port, log: () => {}, cluster }
  }
  const [first, second] = await Promise.all([
    serve(old, { onCreate: (room) => void room.spawn('boat', { x: 0 }) }, optionsOf(HOSTS[0])),
    serve(newer, { upgrade: false }, optionsOf(HOSTS[1])),
  ])
  ends.push(() => Promise.all([first.close(), second.close()]))
  const members = () => [first, second].map((shard) => shard.cluster?.status()?.views.view?.members.length)
  await expect.poll(members, { timeout: 20_000 }).toEqual([2, 2])

  const room = await join(old, `ws://${HOSTS[0]}:${port}`, { timeoutMs: 20_000 })
  let shown = 0
  room.onFrame((view) => {
    for (const { x } of view.boat) shown = x
  })
  const isTold = new Promise((resolve) => room.onNotice(resolve))
  const before = shown
  const drained = first.drain({ timeoutMs: 5_000 })
  expect(await isTold).toMatchObject({ kind: 'stopping' })
  // The notice comes at once, because the match has the whole time of the drain.
  await expect.poll(() => shown).toBeGreaterThan(before + 50)
  await drained
}, 90_000)

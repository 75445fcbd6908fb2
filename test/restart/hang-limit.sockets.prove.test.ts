import { tmpdir } from 'node:os'
import { defineGame } from 'tickmesh'
import { join } from 'tickmesh/client'
import { serve } from 'tickmesh/server'
import { expect, it, onTestFinished, vi } from 'vitest'
import { openStore } from '../../server/src/database/open-store.ts'
import { hangLimitMs, onHangLimit } from '../../server/src/platform/hang-limit.ts'

const game = defineGame({ id: 'patient', input: {}, entities: {} })

async function start(ops = {}, rules = {}) {
  const server = await serve(game, rules, { host: '127.0.0.1', logLevel: 'silent', limits: { maxBusyShare: 1 }, ops })
  onTestFinished(() => server.close())
  return server
}

it("an empty server gets five minutes, which end before the first client's room opens", async () => {
  const seen = []
  const { url } = await start({}, { onCreate: () => void seen.push('onCreate') })
  onTestFinished(onHangLimit((limitMs) => seen.push(limitMs)))
  const room = await join(game, url, { retryMs: 30_000 })
  expect(seen).toEqual([300_000, 17_000, 'onCreate'])
  await room.leave()
  await expect.poll(hangLimitMs).toBe(300_000)
})

it('the most patient of the running servers sets the limit', async () => {
  await start()
  await start({ hangMs: 900_000 })
  const unlimited = await start({ hangMs: 0 })
  expect(hangLimitMs()).toBe(0)
  await unlimited.close()
  expect(hangLimitMs()).toBe(900_000)
})

it.each([-1, 30, Number.NaN, Number.POSITIVE_INFINITY])('a limit of %d ms is refused', async (hangMs) => {
  await expect(start({ hangMs })).rejects.toThrow(`ops.hangMs (--hang-ms) is ${hangMs}.`)
})

it("an error says when a preloaded script may have failed in the database's thread", async () => {
  vi.stubEnv('NODE_OPTIONS', '--require ./missing-preload.cjs')
  onTestFinished(() => void vi.unstubAllEnvs())
  await expect(openStore(`${tmpdir()}/never-opened.db`, {})).rejects.toThrow(/missing-preload.*isMainThread/s)
})

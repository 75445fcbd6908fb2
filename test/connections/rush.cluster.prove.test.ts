/** Admission control in real time. */
import { setTimeout as wait } from 'node:timers/promises'
import type { Link } from '@tickmesh/shared/internal'
import { join } from 'tickmesh/client'
import { expect, it, onTestFinished } from 'vitest'
import { startServerChild } from '../../bench/src/child.ts'
import { CAPACITY, game, ROOM_SIZE } from './rush/game.ts'
import type { RushServer } from './rush/server-process.ts'

const TAP_EVERY_MS = 300
const PHASE_MS = 4_000
const PATIENCE = { timeout: 30_000 }

it('a server with four times its players turns most away, drops none, and accounts for each press', async () => {
  const server = await startServerChild<RushServer>(new URL('./rush/server-process.ts', import.meta.url), {})
  const attempts = new AbortController()
  const inside: { room: Awaited<ReturnType<typeof attempt>>; taps: number }[] = []
  let refusalsWithTime = 0
  let firstLink: Link | undefined
  const attempt = (n: number) =>
    join(game, server.url, {
      room: `room-${Math.floor(n / ROOM_SIZE)}`,
      retryMs: 600_000,
      signal: attempts.signal,
      wrapLink(link) {
        firstLink ??= link
        return link
      },
      onRetry: ({ text }) => void (/too busy.*Try again in \d+ s/.test(text) && refusalsWithTime++),
    })
  const enter = async (n: number) => inside.push({ room: await attempt(n), taps: 0 })
  const tapping = setInterval(() => {
    // The first player does not tap, because the test cuts its connection.
    for (const player of inside.slice(1)) {
      player.room.press('tap')
      player.taps++
    }
  }, TAP_EVERY_MS)
  onTestFinished(async () => {
    clearInterval(tapping)
    attempts.abort()
    await Promise.all(inside.map(({ room }) => room.leave()))
    await server.stop()
  })
  const numbers = Array.from({ length: 4 * CAPACITY }, (_, n) => n)
  for (const n of numbers.slice(0, CAPACITY / 2)) await enter(n)

  const rush = Promise.allSettled(numbers.slice(CAPACITY / 2).map(enter))
  await wait(PHASE_MS)
  await server.ask('slowDown', 2)
  firstLink?.close({ code: 'CONNECTION_LOST', message: 'The test has cut this connection.' })
  await wait(PHASE_MS)
  attempts.abort()
  clearInterval(tapping)
  await Promise.all([rush, server.ask('slowDown', 0)])

  expect(inside.length).toBeLessThan(2 * CAPACITY)
  expect(refusalsWithTime).toBeGreaterThan(CAPACITY)
  await expect.poll(() => inside[0]?.room.stats.reconnects, PATIENCE).toBeGreaterThan(0)
  for (const { room, taps } of inside) {
    const accountedFor = () =>
      (room.debug.server.counter.ownedBy(room.seat)?.taps ?? 0) + room.stats.droppedPresses + room.stats.refusedPresses
    await expect.poll(accountedFor, PATIENCE).toBe(taps)
    expect(room.open).toBe(true)
  }
}, 120_000)

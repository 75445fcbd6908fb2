/** A real server whose container, as Node reports it, runs out of memory. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, lobby } from '@tickmesh/client'
import { serve } from '@tickmesh/server'
import { defineGame } from '@tickmesh/shared'
import { expect, it, onTestFinished, vi } from 'vitest'

const MB = 2 ** 20
const isLinux = process.platform === 'linux'

/** Only 40 MB are free, so only the first room gets in. */
async function fullServer(options: object = {}) {
  const game = defineGame({ id: 'full', input: {}, entities: {} })
  const limit = vi.spyOn(process, 'constrainedMemory').mockReturnValue(512 * MB)
  const free = vi.spyOn(process, 'availableMemory').mockReturnValue(40 * MB)
  const matchesDir = mkdtempSync(`${tmpdir()}/tickmesh-full-`)
  const usual = { host: '127.0.0.1', logLevel: 'silent', lobby: true, keepMatches: true, matchesDir } as const
  const server = await serve(game, {}, { ...usual, limits: { maxBusyShare: 1 }, ...options })
  onTestFinished(async () => {
    await server.close()
    for (const spy of [limit, free]) spy.mockRestore()
    rmSync(matchesDir, { recursive: true, force: true, maxRetries: 5 })
  })
  const enter = async (room: string) => {
    const client = await join(game, server.url, { room, link: 'websocket' })
    onTestFinished(() => void client.leave())
    return client.id
  }
  await enter('first')
  const get = async (path: string) => (await fetch(`http://127.0.0.1:${server.port}${path}`)).text()
  return { game, server, free, enter, get }
}

it.runIf(isLinux)('the lobby, health check and metrics tell of full memory', async () => {
  const { game, server, free, enter, get } = await fullServer()
  const hall = await lobby(game, server.url)
  onTestFinished(() => hall.close())
  await expect(hall.create()).rejects.toThrow('no memory for another room')
  await expect(hall.quickMatch({ attributes: { map: 'new' } })).rejects.toThrow('no memory for another room')
  expect(await get('/readyz')).toContain('no memory')
  const metrics = await get('/metrics')
  expect(metrics).toContain(`\ntickmesh_memory_used_bytes ${472 * MB}\n`)
  expect(metrics).toContain('\ntickmesh_memory_full 1\n')
  expect(metrics).toMatch(/^tickmesh_disk_free_bytes\{use="journals"\} [1-9]/m)
  free.mockReturnValue(400 * MB)
  await expect.poll(() => get('/metrics'), { timeout: 10_000 }).toContain('\ntickmesh_memory_full 0\n')
  expect(await enter('second')).toBe('second')
})

it.runIf(isLinux).each([
  [{}, 'TOO_MANY_CONNECTIONS'],
  [{ maxMemoryShare: 1 }, 'second'],
] as const)('a server with %j answers a new room with %s', { tags: ['long'] }, async (options, answer) => {
  const { server, enter } = await fullServer(options)
  expect(server.limitsMemory).toBe(answer !== 'second')
  expect(await enter('second').catch(({ code }) => code)).toBe(answer)
})

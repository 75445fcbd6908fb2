/** Tests what real server processes do when they get a stop signal while clients play. */
import { type ChildProcess, spawn } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { afterEach, describe, expect, it } from 'vitest'
import { SOURCE_FLAGS } from '../../../scripts/rigs/source-flags.ts'
import { walkers } from '../test-game.ts'
import { SocketPeer } from './socket-peer.ts'

const script = fileURLToPath(new URL('./drain-process.ts', import.meta.url))

class GameProcess {
  readonly lines: string[] = []
  readonly exited: Promise<{ code: number | null; signal: string | null; ms: number }>
  readonly child: ChildProcess
  port = 0
  private signalledMs = 0

  private constructor(timeoutMs: number, mode: string) {
    const args = [...SOURCE_FLAGS, script, String(timeoutMs), mode]
    this.child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'pipe'] })
    for (const stream of [this.child.stdout, this.child.stderr])
      stream?.on('data', (data: Buffer) => this.lines.push(...data.toString().split('\n').filter(Boolean)))
    this.exited = new Promise((resolve) =>
      this.child.once('exit', (code, signal) => resolve({ code, signal, ms: performance.now() - this.signalledMs })),
    )
  }

  static async start(timeoutMs: number, mode = 'plain'): Promise<GameProcess> {
    const game = new GameProcess(timeoutMs, mode)
    processes.push(game)
    const line = await game.line('listening')
    game.port = Number(line.split(' ')[1])
    return game
  }

  async line(start: string): Promise<string> {
    await expect.poll(() => this.lines.find((line) => line.startsWith(start)), { timeout: 25_000 }).toBeDefined()
    return this.lines.find((line) => line.startsWith(start)) ?? ''
  }

  signal(signal: NodeJS.Signals): void {
    this.signalledMs = performance.now()
    this.child.kill(signal)
  }

  join(room = 'main'): Promise<SocketPeer> {
    return SocketPeer.join(`ws://127.0.0.1:${this.port}/tickmesh`, walkers, { room })
  }

  async ready(): Promise<{ status: number; text: string }> {
    const response = await fetch(`http://127.0.0.1:${this.port}/readyz`)
    return { status: response.status, text: await response.text() }
  }
}

const processes: GameProcess[] = []
afterEach(() => {
  for (const { child } of processes.splice(0)) child.kill('SIGKILL')
})

describe('a signal to stop', () => {
  it('warns players and rules, lets no new players in, and ends the process with code 0 when all have left', async () => {
    const game = await GameProcess.start(20_000)
    const [stays, other] = [await game.join('a'), await game.join('b')]
    expect(await game.ready()).toEqual({ status: 200, text: 'ready\n' })
    game.signal('SIGTERM')
    for (const peer of [stays, other]) expect(await peer.next('notice', 'stopping')).toMatchObject({ ms: 20_000 })
    await game.line('onDrain a 20000')
    await game.line('onDrain b 20000')
    expect(await game.ready()).toEqual({ status: 503, text: 'draining\n' })
    // New players are refused both in an existing room and in a new one.
    for (const room of ['a', 'new']) {
      const refused = await game.join(room)
      expect(await refused.next('refused')).toMatchObject({ code: 'SERVER_STOPPING' })
      await refused.closed
    }
    // The match continues while the server drains.
    await stays.frames(3)
    stays.say({ t: 'leave' })
    other.say({ t: 'leave' })
    const { code, ms } = await game.exited
    expect(code).toBe(0)
    expect(ms).toBeLessThan(10_000)
    expect(game.lines).toContain('onLeave a 1 LEFT')
    expect(game.lines).toContain('onDispose a')
    expect(game.lines.at(-1)).toBe('stopped')
    expect(game.lines.some((line) => /^on\w+ new\b/.test(line))).toBe(false)
  })

  it('ends the process with code 0 after the timeout, and tells the remaining players', async () => {
    const game = await GameProcess.start(300)
    const peer = await game.join()
    game.signal('SIGINT')
    expect(await peer.next('bye')).toMatchObject({ code: 'SERVER_STOPPING' })
    expect((await peer.closed).text).toContain('SERVER_STOPPING')
    const { code, ms } = await game.exited
    expect(code).toBe(0)
    expect(ms).toBeGreaterThan(250)
    expect(ms).toBeLessThan(4_000)
    expect(game.lines).toEqual(expect.arrayContaining(['onLeave main 1 SERVER_STOPPING', 'onDispose main', 'stopped']))
  })

  it('lets a game end its match early, and also works if the game throws or never finishes', async () => {
    const [ends, throws, waits] = await Promise.all([
      GameProcess.start(20_000, 'ends-match'),
      // The room resumes after the throw, so only the timeout ends it.
      GameProcess.start(500, 'throws'),
      GameProcess.start(500, 'never-resolves'),
    ])
    for (const game of [ends, throws, waits]) {
      const peer = await game.join()
      game.signal('SIGTERM')
      const { code, ms } = await game.exited
      expect(code).toBe(0)
      expect(ms).toBeLessThan(8_000)
      await peer.closed
      expect(game.lines).toContain('onDispose main')
    }
  })

  it('leaves time for onStopped, even if a function of the rules and a page request never end', async () => {
    const game = await GameProcess.start(300, 'never-resolves')
    const peer = await game.join()
    const page = fetch(`http://127.0.0.1:${game.port}/never-answered`).catch(() => {})
    await game.line('asked')
    game.signal('SIGTERM')
    expect(await game.exited).toMatchObject({ code: 0, signal: null })
    expect(game.lines.at(-1)).toBe('stopped')
    await Promise.all([page, peer.closed])
  })

  it('lets a database that is away for some seconds save what players had', async () => {
    const game = await GameProcess.start(20_000, 'database-away')
    const peer = await game.join()
    game.signal('SIGTERM')
    await game.line('onDrain')
    peer.say({ t: 'leave' })
    const { code, ms } = await game.exited
    expect(code).toBe(0)
    expect(ms).toBeLessThan(20_000)
    expect(game.lines).toContain('saved 1')
  })

  it('that comes again ends the process at once with code 1, but two at the same moment, as from npm, count as one', async () => {
    const game = await GameProcess.start(20_000)
    const peer = await game.join()
    game.signal('SIGTERM')
    game.signal('SIGTERM')
    await game.line('onDrain')
    // Signals that arrive at almost the same moment count as one. So let some time pass before the next signal.
    await peer.frames(15)
    expect(game.child.exitCode).toBe(null)
    game.signal('SIGTERM')
    const { code, ms } = await game.exited
    expect(code).toBe(1)
    expect(ms).toBeLessThan(2_000)
  })

  it('during joins lets each client either in, and says goodbye to it, or refuses it with SERVER_STOPPING', async () => {
    const game = await GameProcess.start(400)
    const peers: SocketPeer[] = []
    const joining = (async () => {
      for (let n = 0; n < 100; n++) {
        const peer = await game.join(`room-${n % 40}`).catch(() => undefined)
        if (peer === undefined) return
        peers.push(peer)
        if (n === 20) game.signal('SIGTERM')
      }
    })()
    const { code } = await game.exited
    await joining
    expect(code).toBe(0)
    let refused = 0
    for (const peer of peers) {
      await peer.closed
      const kinds = peer.messages.map(({ t }) => t)
      if (kinds.includes('refused')) {
        refused++
        expect(peer.messages.find(({ t }) => t === 'refused')).toMatchObject({ code: 'SERVER_STOPPING' })
      } else if (kinds.includes('welcome')) expect(kinds).toContain('bye')
    }
    expect(refused).toBeGreaterThan(0)
    expect(peers.length - refused).toBeGreaterThan(15)
  })

  it('ends the process even if its rules never return', async () => {
    const game = await GameProcess.start(100, 'never-returns')
    await game.join()
    game.signal('SIGTERM')
    const { signal, ms } = await game.exited
    expect(signal).toBe('SIGKILL')
    expect(ms).toBeLessThan(10_000)
    expect(game.lines.at(-1)).toContain('blocks the event loop')
  })
})

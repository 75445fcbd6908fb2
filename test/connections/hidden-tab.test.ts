/** Browsers throttle the timers of a hidden tab and stop its display frames. Messages still arrive on time. */
import type { ClientHost } from '@tickmesh/client'
import { axis, defineGame, fixed, int, press } from '@tickmesh/shared'
import type { ShapeOf } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { Lab } from '../../bench/src/lab/lab.ts'
import { pairwise } from '../../scripts/rigs/rounds.ts'

const gameAt = (tickRate: number, snapshotRate: number) =>
  defineGame({
    id: 'hidden',
    tickRate,
    snapshotRate,
    input: { move: axis(), fire: press() },
    entities: {
      hero: {
        fields: { x: fixed(-5_000, 5_000, 1), shots: int(0, 99) },
        step(hero, { move, fire }) {
          hero.x += move
          hero.shots += fire
        },
      },
      wheel: { fields: { turn: int(0, 7) } },
    },
  })

class TabLab extends Lab<ShapeOf<ReturnType<typeof gameAt>>> {
  /** While the tab is hidden, its timers run only at multiples of this time. 0: it is visible. */
  #throttleMs = 0
  readonly #waiting = new Set<{ readonly isFrame: boolean; run(): void }>()

  hide(throttleMs: number): void {
    this.#throttleMs = throttleMs
    this.scheduler.at(this.scheduler.now() + throttleMs, () => {
      for (const due of [...this.#waiting]) if (!due.isFrame && this.#waiting.delete(due)) due.run()
      if (this.#throttleMs > 0) this.hide(throttleMs)
    })
  }

  show(): void {
    this.#throttleMs = 0
    for (const due of [...this.#waiting]) if (this.#waiting.delete(due)) due.run()
  }

  override clientHost(displayHz?: number): ClientHost {
    const host = super.clientHost(displayHz)
    const throttled = (isFrame: boolean, run: () => void, start: (run: () => void) => (() => void) | undefined) => {
      const due = { isFrame, run }
      const cancel = start(() => (this.#throttleMs > 0 ? void this.#waiting.add(due) : run()))
      return () => {
        this.#waiting.delete(due)
        cancel?.()
      }
    }
    return {
      ...host,
      at: (timeMs, run) => throttled(false, run, (due) => host.at(timeMs, due)),
      requestFrame: (run) => throttled(true, run, (due) => host.requestFrame?.(due)),
      isAway: () => this.#throttleMs > 0,
    }
  }
}

interface Setup {
  readonly rates: readonly [tickRate: number, snapshotRate: number]
  readonly rttMs: number
  readonly link: 'websocket' | 'webrtc' | 'auto'
  readonly room: 'busy' | 'idle' | 'with a standby' | 'idle, with a standby'
  readonly throttleMs: number
  /** With `auto`, the client switches to WebRTC only if it loses packets. */
  readonly needsLoss?: true
}

async function hideAndShow({ rates, rttMs, link, room: kind, throttleMs, needsLoss }: Setup, hiddenMs: number) {
  const told: string[] = []
  const lab = new TabLab({
    game: gameAt(...rates),
    seed: 1,
    development: false,
    spectators: {},
    rules: {
      onCreate: (room) => void room.spawn('wheel', {}),
      onJoin: (room, { seat }) => void room.spawn('hero', { owner: seat }),
      onDisconnect: (_room, _player, { code }) => void told.push(code),
      ...(!kind.startsWith('idle') && {
        onTick(room) {
          for (const wheel of room.world.wheel) wheel.turn = room.tick % 8
        },
      }),
    },
  })
  const standby = {
    heldTick: Infinity,
    urls: ['ws://standby.test'],
    append() {},
    mayRest: true,
  } as const
  lab.host.runner.openRoom('main', { created: {}, ...(kind.endsWith('standby') && { epoch: [1, 1, 1], standby }) })
  const join = async (role: { sample: () => { move: number } } | { spectateMs: number }) => {
    const room = await lab.join({
      ...role,
      link,
      preferWebRtc: !needsLoss,
      path: { rttMs, ordered: link !== 'webrtc' },
      redials({ better }) {
        if (!better || needsLoss) told.push('dial')
        // With `auto`, the tab is hidden before WebRTC has connected.
        const openMs = lab.scheduler.now() + 4_500
        return new Promise((open) => lab.scheduler.at(openMs, () => open({ rttMs, ordered: !better })))
      },
    })
    room.onConnection(({ state }) => told.push(`seat ${room.seat}: ${state}`))
    room.onClose(({ code }) => told.push(`seat ${room.seat}: ${code}`))
    return room
  }
  const player = await join({ sample: () => ({ move: 1 }) })
  const spectator = await join({ spectateMs: 500 })
  await lab.run(3_000)
  lab.hide(throttleMs)
  const hero = () => lab.host.rooms.get('main')?.world.hero.ownedBy(player.seat)
  await lab.run(2_000)
  const hiddenX = hero()?.x
  await lab.run(hiddenMs)
  expect({ told, x: hero()?.x }).toEqual({ told: [], x: hiddenX })

  lab.show()
  await lab.run(500)
  player.press('fire')
  await lab.run(1_500)
  expect({ told, shots: hero()?.shots }).toEqual({ told: [], shots: 1 })
  // The lead follows the least delay of eight slots, which take 2.4 s at 10 Hz. Until then, inputs can be 3 ms late.
  await lab.run(1_000)
  const { lateInputs } = player.stats
  const frames = [player, spectator].map(({ stats }) => stats.frames)
  await lab.run(1_000)
  expect(player.stats.lateInputs).toBe(lateInputs)
  for (const [at, { stats }] of [player, spectator].entries()) {
    expect(stats).toMatchObject({ reconnects: 0, checkFailures: 0 })
    expect(stats.frames - (frames[at] ?? 0)).toBeGreaterThan(rates[1] - 2)
  }
}

// On a short path, each snapshot arrives before the next input is due.
const NEAR: Setup = { rates: [10, 10], rttMs: 2, link: 'websocket', room: 'busy', throttleMs: 60_000 }

it('a hidden player and a hidden spectator stay connected without timers', () => hideAndShow(NEAR, 12_000))

it.each([1_000, 60_000])('timers that run every %i ms are no reason to try WebRTC', { tags: ['long'] }, (throttleMs) =>
  hideAndShow({ rates: [60, 20], rttMs: 40, link: 'auto', room: 'busy', throttleMs, needsLoss: true }, 12_000),
)

const CHOICES: { [Name in keyof Setup]: readonly Setup[Name][] } = {
  rates: [
    [10, 10],
    [30, 30],
    [60, 20],
  ],
  rttMs: [2, 40, 200],
  link: ['websocket', 'webrtc', 'auto'],
  room: ['busy', 'idle', 'with a standby', 'idle, with a standby'],
  throttleMs: [1_000, 60_000],
}
const SETUPS = Object.entries(CHOICES).reduce(
  (setups, [name, values]) => setups.flatMap((setup) => values.map((value) => ({ ...setup, [name]: value }))),
  [NEAR],
)

const FAILED_ONCE: Setup = { rates: [10, 10], rttMs: 200, link: 'websocket', room: 'idle', throttleMs: 1_000 }

it.each([FAILED_ONCE, ...pairwise(SETUPS)])(
  'a hidden tab stays connected, holds no key, and plays on when it is shown: %j',
  { tags: ['long'] },
  (setup) => hideAndShow(setup, 70_000),
)

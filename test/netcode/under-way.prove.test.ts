/** What is under way when a link breaks, or when a better one takes over, arrives all the same, and once. */
import { type CloseReason, defineGame, fixed, type Game, press, SeededRandom } from '@tickmesh/shared'
import type { Lane, Link, LinkReceiver, ShapeOf } from '@tickmesh/shared/internal'
import { expect, it } from 'vitest'
import { Lab, type Path } from '../../bench/src/lab/lab.ts'
import { rounds } from '../../scripts/rigs/rounds.ts'

const game = defineGame({
  id: 'signals',
  input: { wave: press() },
  attributes: { room: { n: 0, history: {} as Record<string, number> }, player: { waves: 0 } },
  entities: {
    flag: {
      max: 4,
      fields: { x: fixed(0, 100, 1 / 256) },
      step(_flag, input, ctx) {
        if (input.wave > 0) ctx.command('waved', { times: input.wave })
      },
    },
  },
  commands: { waved: { times: fixed(0, 100, 1) } },
})
type Signals = ShapeOf<typeof game>

const ORDERED: Path = { rttMs: 80, jitterMs: 20, ordered: true }
const DATAGRAMS: Path = { rttMs: 60, jitterMs: 20, ordered: false, loss: 0.02 }
const LOST = { code: 'CONNECTION_LOST', message: 'cut' } as const

/** One end of a link that can break: what is under way then gets lost. */
class Breakable implements Link {
  readonly ordered: boolean
  isBroken = false
  private readonly inner: Link

  constructor(inner: Link) {
    this.inner = inner
    this.ordered = inner.ordered
  }

  get bufferedBytes(): number {
    return this.inner.bufferedBytes
  }

  attach(receiver: LinkReceiver): void {
    this.inner.attach({
      onMessage: (lane, bytes) => {
        if (!this.isBroken) receiver.onMessage(lane, bytes)
      },
      onClose: (reason) => receiver.onClose(reason),
    })
  }

  send(lane: Lane, bytes: Uint8Array): void {
    this.inner.send(lane, bytes)
  }

  close(reason: CloseReason): void {
    this.inner.close(reason)
  }
}

it('presses, attributes and warnings arrive once, in many random matches', async () => {
  for (let seed = 1; seed <= rounds(4, 10); seed++) {
    const random = new SeededRandom(seed)
    const ends: Breakable[] = []
    const tap = (link: Link): Link => {
      ends.push(new Breakable(link))
      return ends.at(-1) ?? link
    }
    const breakLink = () => {
      for (const end of ends) end.isBroken = true
      ends.at(-1)?.close(LOST)
    }
    let waves = 0
    const lab = new Lab<Signals>({
      game: game as Game<Signals>,
      seed,
      rules: {
        onJoin: (room, { seat }) => void room.spawn('flag', { owner: seat }),
        commands: {
          waved: (_room, { times }) => {
            waves += times
          },
        },
      },
    })
    const room = await lab.join({
      path: seed % 2 === 0 ? ORDERED : DATAGRAMS,
      link: 'auto',
      redials: ({ better }) => (better || random.next() < 0.5 ? DATAGRAMS : ORDERED),
      tapClient: tap,
      tapServer: tap,
    })
    const warnings: string[] = []
    const seen: number[] = []
    room.onNotice(({ message }) => warnings.push(message))
    room.onAttributes(() => seen.push(room.attributes.n))
    const server = lab.host.rooms.get('main')
    const [player] = [...(server?.players.values() ?? [])]
    if (server === undefined || player === undefined) throw new Error('the player has no seat')
    let [said, pressed] = [0, 0]
    for (let step = 0; step < 400; step++) {
      if (random.next() < 0.5) server.call(() => server.warn(player, `${said++}`))
      if (random.next() < 0.5)
        server.call(() =>
          server.setAttributes({ n: step, history: { ...server.attributes.history, [`step ${step % 20}`]: step } }),
        )
      if (random.next() < 0.2) {
        room.press('wave')
        pressed++
      }
      if (random.next() < 0.05) breakLink()
      await lab.run(random.int(1, 100))
    }
    await lab.run(5_000)
    expect(room.stats.reconnects, `seed ${seed}`).toBeGreaterThan(3)
    expect(room.attributes, `seed ${seed}`).toEqual(server.attributes)
    expect(seen, `seed ${seed}`).toEqual([...seen].sort((a, b) => a - b))
    expect(warnings, `seed ${seed}`).toEqual(Array.from({ length: said }, (_, n) => `${n}`))
    // Those that came too late, or were too many in one tick, are refused and counted.
    expect(waves + player.stats.refusedPresses + room.stats.droppedPresses, `seed ${seed}`).toBe(pressed)
  }
})

/** A game in which nothing happens unless a player, a timer or the test does something, and a lab that counts its work. */
import {
  angle,
  bool,
  defineGame,
  defineRules,
  fixed,
  flags,
  grid,
  int,
  list,
  press,
  request,
  textField,
} from 'tickmesh'
import { Lab, type LabOptions, type LabPlayerOptions } from 'tickmesh/testing/advanced'

const table = defineGame({
  id: 'table',
  input: { right: bool(), aim: angle(8), hop: press() },
  entities: {
    pawn: {
      max: 8,
      fields: {
        x: fixed(0, 100, 1 / 16),
        hops: int(0, 9_999),
        facing: angle(8),
        isReady: bool(),
        marks: flags('lucky'),
        name: textField(8),
        cards: list(int(0, 51), 4),
      },
      step(pawn, input, ctx) {
        if (input.right) pawn.x = Math.min(100, pawn.x + 1)
        if (!input.hop) return
        pawn.hops++
        ctx.emit('hopped')
      },
    },
  },
  grids: { board: grid(8, 8, int(0, 9)) },
  events: { hopped: {}, bell: {} },
  messages: {
    toServer: { say: { number: int(0, 99) }, ask: request({}, { tick: int(0, 1e9) }) },
    toClient: { news: {} },
  },
  attributes: { room: { said: 0 }, player: { score: 0 } },
})

export async function tableWith(more: object = {}, options: Partial<LabOptions<never>> = {}) {
  const rules = defineRules(table, {
    onJoin: (room, { seat }) => void room.spawn('pawn', { owner: seat }),
    messages: { say: (room, _, { number }) => room.setAttributes({ said: number }), ask: ({ tick }) => ({ tick }) },
    ...more,
  })
  const logged: string[] = []
  const lab = new Lab({ seed: 1, log: ({ message }) => void logged.push(message), ...options, game: table, rules })
  const sent = { up: 0, down: 0, isCut: false, downGapMs: 0 }
  let lastDownMs = 0
  const counting = (way: 'up' | 'down') => (link) => ({
    ordered: link.ordered,
    bufferedBytes: 0,
    attach: (receiver) => link.attach(receiver),
    close: (reason) => link.close(reason),
    send(lane, bytes) {
      sent[way]++
      if (sent.isCut) return
      if (way === 'up' || sent.downGapMs === 0) return link.send(lane, bytes)
      const copy = new Uint8Array(bytes)
      lastDownMs = Math.max(lastDownMs, lab.scheduler.now()) + sent.downGapMs
      lab.scheduler.at(lastDownMs, () => link.send(lane, copy))
    },
  })
  const join = (player: Partial<LabPlayerOptions<never>> = {}) =>
    lab.join({ path: { rttMs: 60 }, displayHz: 0, tapClient: counting('up'), tapServer: counting('down'), ...player })
  const ann = await join()
  /** Runs the lab, and returns how many ticks ran and how many messages were sent meanwhile. */
  const work = async (ms: number) => {
    const before = { ...sent, ticks: lab.host.runner.loop.ticks }
    await lab.run(ms)
    return { ticks: lab.host.runner.loop.ticks - before.ticks, up: sent.up - before.up, down: sent.down - before.down }
  }
  /** Runs the lab until the condition is true, and returns how many ms that took. */
  const timeUntil = async (isDone: () => boolean, maxMs = 3_000) => {
    const startMs = lab.scheduler.now()
    await lab.runUntil(isDone, maxMs)
    return isDone() ? lab.scheduler.now() - startMs : Number.POSITIVE_INFINITY
  }
  return { lab, ann, join, work, timeUntil, sent, logged, room: lab.host.rooms.get('main') }
}

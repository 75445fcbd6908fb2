/** The rules of the scripted game. They fill a room with something of every kind, and leave the rest to the script. */
import { defineRules } from 'tickmesh'
import type { Effect, Room } from 'tickmesh/server'
import { character, type Game, game, TICK_MS, table } from './game.ts'
import type { Kind, Scenario } from './scenario.ts'
import type { Script } from './script.ts'

interface Ground {
  note(what: string, value: unknown): void
  wait(ms: number): Promise<void>
}

/** The backend is slow, so that effects with a key wait for each other. */
const BACKEND_MS = 3.3 * TICK_MS

function furnish(room: Room<Game>, script: Script): void {
  room.setLevel({ name: room.id })
  room.setAttributes({ winner: 'nobody yet' })
  room.spawn('zone')
  const chests = [1, 2, 3].map((n) =>
    room.spawn('chest', { x: n, slots: [{ item: n }, { count: n }], fuse: n * n * 0.1 }),
  )
  const balls = [0, 2, 4].map((x) => room.spawn('ball', { x }))
  for (const ball of balls.slice(1, 2)) ball.tiedTo = balls[0]?.id ?? ball.tiedTo
  for (const chest of chests.slice(2)) chest.carrier = balls[0]?.id ?? chest.carrier
  const timers = [room.scheduleEvery('ring', 7 * TICK_MS, 0), room.schedule('ring', 60_000, 1)]
  script.keep(`onCreate ${room.id}`, room, [...chests, ...balls], timers)
}

export function scriptedRules({ room: setting, hasInterest, calls }: Scenario, script: Script, { note, wait }: Ground) {
  const hook = (kind: Kind) => (room: Room<Game>) => script.hook(kind, room)
  const backend = (name: string) => async (effect: Effect<number>) => {
    note(`effect ${name}`, effect)
    await wait(BACKEND_MS)
    return effect.data
  }
  return defineRules(game, {
    character,
    state: table,
    savedFields: { hero: ['gold', 'bag'] },
    lasting: setting === 'persistent',
    rests: false,
    ...(hasInterest && { interest: { grid: { radius: 60, around: ['hero'] as const, limitsSpectators: false } } }),
    onCreate: (room) => script.hook('onCreate', room, () => furnish(room, script)),
    onJoin: (room, player) =>
      script.hook('onJoin', room, () => {
        const hero = room.spawn('hero', { owner: player.seat, x: player.seat })
        if (room.ranked === undefined) player.team = 1 + (player.seat % 2)
        if (player.identity !== 'guest') script.keep(`onJoin ${player.identity}`, room, [hero])
      }),
    onRestore: hook('onRestore'),
    onLeave: hook('onLeave'),
    onDisconnect: hook('onDisconnect'),
    onReconnect: hook('onReconnect'),
    onSuspicion: hook('onSuspicion'),
    onCharacterEdit: hook('onCharacterEdit'),
    onDrain: hook('onDrain'),
    onRankedStart: hook('onRankedStart'),
    onForfeit: hook('onForfeit'),
    onTick: hook('onTick'),
    onDispose: hook('onDispose'),
    onUnload: hook('onUnload'),
    messages: {
      run: (room, _player, { call }) => script.rules(call, room),
      start(room, player, { call }) {
        const kind = calls[call]?.kind
        if (kind === 'timer') room.schedule('run', TICK_MS, call)
        else if (kind === 'repeating timer') room.scheduleEvery('run', 2 * TICK_MS, call)
        else room.effect('run', call, kind === 'answer' ? {} : { player })
      },
      ask: (room, _player, { call }) => script.rules(call, room, () => ({ value: 1 })) as { value: number },
    },
    commands: {
      run: (room, { call }) => script.rules(call, room),
      count: (room, { value }) => room.setAttributes({ round: room.attributes.round + value }),
    },
    timers: {
      run: (room, call: number) => script.rules(call, room),
      ring: (room, value: number) => room.emit('rang', { value }),
    },
    effects: {
      pay: async (effect: Effect<number>) => void (await backend('pay')(effect)),
      order: backend('order'),
      run: ({ data }: Effect<number>) => data,
    },
    answers: {
      order: (room, { id, player, result }) =>
        void room.broadcast('told', { line: `${result} ${player?.seat} ${id.slice(-8)}` }),
      run: (room, { data }) => script.rules(data, room) as undefined,
    },
  })
}

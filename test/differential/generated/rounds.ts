/** The traits that act in each round, in one call of the rules: timers and watches. What they start outlasts the round. */
import { watchable } from 'tickmesh'
import { oneOf, type Setting, type Trait } from './trait.ts'

export function timers({ random }: Setting): Trait {
  const [bellMs, noticeMs, pulseMs] = [random.int(300, 1500), random.int(600, 1200), random.int(150, 450)]
  return {
    rules: {
      onCreate: (room) => room.scheduleEvery('pulse', pulseMs),
      timers: {
        round(room) {
          const round = Number(room.attributes.round)
          room.schedule('bell', bellMs, round)
          if (round % 3 === 0) room.unschedule('bell', round - 1)
          room.schedule('notice', noticeMs, round)
        },
        pulse: (room) => room.setAttributes({ pulse: room.tick }),
        notice: (room, round) => room.setAttributes({ notice: Number(round) }),
        bell: (room, round) => room.effect('post', { round }),
      },
      effects: { post() {} },
    },
  }
}

/** Players take turns to watch the next one. The first seat never does, because its screen is measured. */
export function watches({ random, has }: Setting): Trait {
  const [forMs, msAgo] = [random.int(600, 1400), oneOf(random, [0, 0, 500])]
  const endings = ['next turn', ...['forMs', 'schedule'].filter((name) => has(`ends-by-${name}`))]
  return {
    game: { watch: watchable({ maxMsAgo: 1000 }) },
    rules: {
      timers: {
        round(room) {
          const round = Number(room.attributes.round)
          const seat = [2, 0, 3, 0][round % 4] ?? 0
          const [player, other] = [room.players.get(seat), room.players.get((seat % 3) + 1)]
          if (player === undefined || other === undefined) return
          const ending = endings[Math.floor(room.random() * endings.length)]
          player.watch(other, { msAgo, ...(ending === 'forMs' && { forMs }) })
          if (ending === 'schedule') room.schedule('unwatch', forMs, seat)
        },
        unwatch: (room, seat) => room.players.get(Number(seat))?.watch(undefined),
      },
    },
  }
}

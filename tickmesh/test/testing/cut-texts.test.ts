/** Pages often cut names after some characters, and so in the middle of an emoji. Neither side may fail because of it. */
import { defineGame, defineRules, int, text } from 'tickmesh'
import { testMatch } from 'tickmesh/testing'
import { expect, it } from 'vitest'

const CUT = 'Zoë 🚀'.slice(0, 5)
const MENDED = 'Zoë \ufffd'

const game = defineGame({
  id: 'names',
  input: {},
  entities: { dot: { fields: { x: int(0, 10) } } },
  attributes: {
    player: { name: '' },
    room: { scores: {} as Record<string, number>, late: '', saved: '' },
  },
  messages: { toServer: { say: { line: text(20) } }, toClient: { said: { line: text(20) } } },
})

it('a name that was cut in the middle of an emoji reaches everybody, with a replacement character', async () => {
  const rules = defineRules(game, {
    onJoin(room, player) {
      const { name } = player.options as { name: string }
      player.setAttributes({ name })
      room.setAttributes({ scores: { ...room.attributes.scores, [`${name}${CUT}`]: 1 } })
      room.schedule('later', 100, { name: CUT })
      room.effect('save', { name: CUT })
      room.warn(player, CUT)
    },
    timers: { later: (room, data) => room.setAttributes({ late: (data as { name: string }).name }) },
    effects: { save: async () => {} },
    messages: { say: (room, _player, { line }) => room.broadcast('said', { line }) },
  })
  const match = testMatch(game, rules)
  const zoe = await match.join({ options: { name: CUT } })
  const ben = await match.join({ options: { name: 'Ben' } })
  const said: string[] = []
  ben.room.onMessage('said', ({ line }) => said.push(line))
  zoe.room.send('say', { line: CUT })
  await match.run(1_000)
  expect(ben.room.players.get(zoe.room.seat)?.attributes.name).toBe(MENDED)
  expect(ben.room.attributes).toEqual({
    scores: { [MENDED + CUT]: 1, [`Ben${CUT}`]: 1 },
    late: MENDED,
    saved: '',
  })
  expect(match.room.attributes).toEqual(ben.room.attributes)
  expect(said).toEqual([MENDED])
})

it('a player learns why it was kicked, and why the room was closed, however long or oddly cut the reason is', async () => {
  const long = `${'x'.repeat(999)}🚀${'y'.repeat(500)}`
  const match = testMatch(game, defineRules(game, {}))
  const reasons: string[] = []
  const [ann, ben] = [await match.join(), await match.join()]
  for (const { room } of [ann, ben]) room.onClose(({ code, message }) => reasons.push(`${code} ${message}`))
  const [first] = match.room.players.values()
  if (first === undefined) throw new Error('nobody is there')
  match.room.call(() => match.room.kick(first, CUT))
  await match.run(500)
  match.room.call(() => match.room.close(long))
  await match.run(500)
  expect(reasons).toEqual([`KICKED ${MENDED}`, `ROOM_CLOSED ${'x'.repeat(999)}`])
})

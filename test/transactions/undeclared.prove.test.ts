/** A write of something undeclared throws, also in production. */
import { defineGame, defineRules, flags, int, type Rules, record } from 'tickmesh'
import { Lab } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'

let isStepWrong = false
const game = defineGame({
  id: 'undeclared',
  tickRate: 20,
  input: {},
  attributes: { room: { score: 0, chat: ['hi'], winner: undefined as string | undefined }, player: { name: '' } },
  entities: {
    hero: {
      fields: { hp: int(0, 99), state: flags('stunned'), hand: record({ count: int(0, 9) }) },
      step: (hero) => void (isStepWrong && Object.assign(hero, { hp: 1, stepped: true })),
    },
  },
})
type Room = Parameters<NonNullable<Rules<NonNullable<typeof game.shape>>['onTick']>>[0]
const heroOf = (room: Room) => [...room.world.hero][0] ?? expect.unreachable()

describe.each([true, false])('with development: %s', (development) => {
  async function after(write: (room: Room) => unknown) {
    const logged: string[] = []
    let isDue = true
    const rules = defineRules(game, {
      onCreate: (room) => void room.spawn('hero', { hp: 9 }),
      onTick(room) {
        if (!isDue || room.players.size === 0) return
        isDue = false
        heroOf(room).hp = 5
        write(room)
      },
    })
    const lab = new Lab({ game, rules, seed: 1, development, log: ({ message }) => void logged.push(message) })
    await lab.join({ path: { rttMs: 20 } })
    await lab.run(300)
    isStepWrong = false
    return { hp: heroOf(lab.host.rooms.get('main') ?? expect.unreachable()).hp, log: logged.join('\n') }
  }

  it.each<[string, (room: Room) => unknown]>([
    ['hero.gold was written', (room) => Object.assign(heroOf(room), { gold: 1 })],
    ['"stuned"', (room) => Object.assign(heroOf(room).state, { stuned: true })],
    ['cuont', (room) => Object.assign(heroOf(room).hand, { cuont: 1 })],
    ['attributes.room.scroe', (room) => room.setAttributes({ scroe: 1 } as never)],
    ['attributes.room.scroe', (room) => Object.assign(room.attributes, { scroe: [1] })],
    ['of type string', (room) => room.setAttributes({ score: '1' as never })],
    ['of type object', (room) => Object.assign(room.attributes, { chat: {} })],
    ['attributes.player.nmae', (room) => room.players.get(1)?.setAttributes({ nmae: '' } as never)],
  ])('the call is undone, and the error says: %s', async (text, write) => {
    expect(await after(write)).toEqual({ hp: 9, log: expect.stringContaining(text) })
  })

  it('an optional attribute takes a value, and any takes null', async () => {
    expect((await after((room) => room.setAttributes({ winner: 'Ann', score: null as never }))).hp).toBe(5)
  })

  it('a step is undone', async () => {
    const breakStep = () => {
      isStepWrong = true
    }
    expect(await after(breakStep)).toEqual({ hp: 5, log: expect.stringContaining('hero.stepped was written') })
  })
})

import { bool, defineBots, defineGame, defineRules, int } from 'tickmesh'
import { syncTest } from 'tickmesh/testing'
import { Lab, syncTestText } from 'tickmesh/testing/advanced'
import { describe, expect, it } from 'vitest'
import { makePlanted, rules } from './planted-game.ts'
import * as tag from './tag-game.ts'

describe('syncTest', () => {
  it('names field, entity and tick if the server computes a tick differently the second time', async () => {
    const { difference } = await syncTest(makePlanted('server'), rules, { seconds: 5 })
    expect(difference).toMatch(
      /^the server computed tick 91 twice, and the results differ in cart\.y of entity \d+: \d+ and \d+ \(raw\)/,
    )
  })

  it('names field, entity and tick if the client computes a tick differently after a rollback', async () => {
    const { difference } = await syncTest(makePlanted('client'), rules, { seconds: 5 })
    expect(difference).toMatch(
      /^the client computed tick 91 twice, and the results differ in cart\.y of entity \d+: \d+ and \d+/,
    )
  })

  it('is part of every match in development', async () => {
    const lab = new Lab({ game: makePlanted('client'), rules, seed: 2 })
    const playing = async () => {
      await lab.join({ path: { rttMs: 40 } })
      await lab.run(3_000)
    }
    await expect(playing()).rejects.toThrow('NON_DETERMINISTIC')
    await expect(lab.run(100)).rejects.toThrow(/the client computed tick \d+ twice, and the results differ in cart\.y/)
  })

  it('says what no player has reached, and lets the bots of the game play, because they reach more', {
    tags: ['long'],
  }, async () => {
    const game = defineGame({
      id: 'safe',
      tickRate: 30,
      snapshotRate: 15,
      input: { digit: int(0, 1_000_000) },
      commands: { open: {} },
      events: { opened: {} },
      messages: { toServer: { wave: { far: bool() } }, toClient: { waved: {} } },
      entities: {
        safe: {
          fields: { code: int(0, 1_000_000, { initial: 4711 }) },
          step(safe, { digit }, ctx) {
            if (digit === safe.code) ctx.command('open', {})
          },
        },
      },
    })
    const safeRules = defineRules(game, {
      onJoin: (room, { seat }) => void room.spawn('safe', { owner: seat }),
      commands: { open: (room) => room.emit('opened', {}) },
      messages: { wave: (room) => room.broadcast('waved', {}) },
      timers: { close: () => {} },
    })
    const without = await syncTest(game, safeRules, { seconds: 8 })
    expect(without.unreached).toEqual(['rules.commands.open', 'rules.timers.close', 'events.opened'])
    expect(syncTestText(without)).toMatch(/^no difference: .*\n.* no player reached it: rules\.commands\.open, /)
    const bots = defineBots(game, {
      fill: 2,
      play: ({ view, seat }) => ({ digit: view.safe.ownedBy(seat)?.code ?? 0 }),
    })
    const { unreached } = await syncTest(game, safeRules, { seconds: 8, bots })
    expect(unreached).toEqual(['rules.timers.close'])
  })

  it('fails with the error that the rules throw', { tags: ['long'] }, async () => {
    const broken = defineRules(tag.game, {
      ...tag.rules,
      onTick: ({ tick }) => {
        if (tick > 100) throw new TypeError('onTick broke')
      },
    })
    await expect(syncTest(tag.game, broken, { seconds: 5 })).rejects.toThrow('onTick broke')
  })
})

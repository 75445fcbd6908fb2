import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findGameFile, gameModule } from '../../src/project/game-module.ts'
import { isolated } from '../../src/project/isolated-game.ts'
import { bots, game, rules } from '../cli/sample-game/src/game.ts'

describe('the exports of a game’s file', () => {
  it('are the game and its rules, and if wanted bots and options', () => {
    expect(gameModule({ game, rules }, 'src/game.ts')).toEqual({
      game,
      rules,
      bots: undefined,
      options: {},
      page: { strict: false },
    })
    expect(gameModule({ game, rules, bots, options: { maxRooms: 3 } }, 'src/game.ts').options).toEqual({ maxRooms: 3 })
  })

  it.each([
    [{}, 'src/game.ts exports no "game". Write: export const game = defineGame({'],
    [{ game: { id: 'x' }, rules }, 'src/game.ts exports a "game" of the wrong kind.'],
    [{ game }, 'src/game.ts exports no "rules". Write: export const rules = defineRules(game, {'],
    [
      { game, rules, bots: 4 },
      'src/game.ts exports a "bots" of the wrong kind. Write: export const bots = defineBots(',
    ],
    [{ game, rules, options: 8080 }, 'src/game.ts exports a "options" of the wrong kind.'],
  ])('that are missing or wrong are named, with an example: %#', (exported, message) => {
    expect(() => gameModule(exported, 'src/game.ts')).toThrow(message)
  })

  it('reach a tool without the effects of any game, and without options that lead outside', () => {
    const outside = () => expect.unreachable()
    const paying = { effects: { pay: outside } }
    const ofProduction = { database: 'env://URL', record: { dir: 'x' }, log: outside, agones: true, unknownYet: 1 }
    const options = { ...ofProduction, maxRooms: 3, lobby: { chat: outside }, webrtc: { portRange: {} } }
    const exported = { game, rules: paying, games: [{ game, rules: paying }], options, onServer: outside }
    const module = isolated(gameModule(exported, 'src/game.ts'))
    for (const { rules } of [module, ...module.games]) rules.effects.pay()
    expect(module.options).toEqual({ maxRooms: 3, database: 'memory', lobby: true, webrtc: true, keepMatches: false })
    expect(module.onServer).toBeUndefined()
  })

  it('come from src/server.ts if there is one, else from src/game.ts', () => {
    const root = mkdtempSync(join(tmpdir(), 'game-'))
    try {
      expect(() => findGameFile(root)).toThrow(
        'has neither src/server.ts nor src/game.ts. Run this command in the folder',
      )
      mkdirSync(join(root, 'src'))
      writeFileSync(join(root, 'src', 'game.ts'), '')
      expect(findGameFile(root)).toBe('src/game.ts')
      writeFileSync(join(root, 'src', 'server.ts'), '')
      expect(findGameFile(root)).toBe('src/server.ts')
    } finally {
      rmSync(root, { recursive: true })
    }
  })
})

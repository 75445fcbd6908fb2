import { pathToFileURL } from 'node:url'
import { NetError } from 'tickmesh'
import { describe, expect, it } from 'vitest'
import { explainError } from '../../src/vite/explain-error.ts'

function withStack<E extends Error>(error: E, ...frames: readonly string[]): E {
  error.stack = [String(error), ...frames.map((frame) => `    at ${frame}`)].join('\n')
  return error
}

describe('the explanation of an error', () => {
  it('begins with the place in the author’s code, and leaves out all other code', () => {
    const error = withStack(
      new TypeError('spawn is not a function'),
      'Object.onJoin (/srv/games/my game/src/rules.ts:12:5)',
      'Players.seat (/srv/games/my game/node_modules/tickmesh/lib/players.js:3:1)',
      'async eval (/srv/games/my%20game/src/game.ts:3:1)',
      `${pathToFileURL('/srv/other/x.js')}:1:1`,
      'node:internal/process:1:1',
    )
    expect(explainError(error, '/srv/games/my game')).toEqual({
      message: 'src/rules.ts:12:5: TypeError: spawn is not a function',
      stack: '    at src/rules.ts:12:5\n    at src/game.ts:3:1',
    })
  })

  it('has the text of a NetError without the name of its class', () => {
    const error = withStack(new NetError('BAD_DEFINITION', 'x is wrong.', 'Change it.'), 'eval (/game/src/game.ts:1:2)')
    expect(explainError(error, '/game').message).toBe('src/game.ts:1:2: BAD_DEFINITION: x is wrong. Change it.')
  })

  it('says which file imports a module that does not exist', () => {
    const runnerError = withStack(new Error('RunnerError'), 'async eval (/game/src/game.ts:2:1)')
    const error = withStack(
      Object.assign(new Error("Cannot find module 'maps'"), { runnerError }),
      'vite (/x/vite.js:1:1)',
    )
    expect(explainError(error, '/game').message).toBe("src/game.ts:2:1: Error: Cannot find module 'maps'")
  })

  it('shows the code of a mistake that the compiler found, without colours', () => {
    const loc = { file: '/game/src/game.ts', line: 4, column: 9 }
    const mistake = Object.assign(new Error('\u001b[31mExpected ,\u001b[0m\n 4 | x y'), { loc })
    const error = Object.assign(new Error('Transform failed'), { errors: [mistake] })
    expect(explainError(error, '/game')).toEqual({ message: 'src/game.ts:4:10: Expected ,', stack: ' 4 | x y' })
  })

  it('copes with things that are no errors', () => {
    expect(explainError('boom', '/game')).toEqual({ message: 'boom', stack: '' })
  })
})

it.each([
  ['/game/node_modules/phaser/src/device/OS.js', 'phaser'],
  ['C:\\game\\node_modules\\.pnpm\\a@1\\node_modules\\@pixi\\core\\index.js', '@pixi/core'],
  ['/game/src/game.ts', undefined],
])('a missing browser global in %s names the package %s', (file, name) => {
  const error = new ReferenceError('navigator is not defined')
  error.stack = `${error}\n    at init (${file}:1:2)\n    at run (/game/node_modules/vite/index.js:3:4)`
  expect(/"(.+)" needs a browser/.exec(explainError(error, '/game').message)?.[1]).toBe(name)
})

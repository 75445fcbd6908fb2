import { expect, it } from 'vitest'
import { readmeCommands, withArguments } from '../rigs/readme-commands.ts'

it('finds the commands of blocks and of the text, but none in a code block of another language', () => {
  const markdown = [
    '    npm start     # serves',
    '    npm test && npm run check',
    '',
    '```sh\nnpm run new -- ../game\ncd ../game\n```',
    '```ts src/game.ts\n    input: {},\n```',
    'Use `link` and `npm run docs`, after `npm start`.',
  ].join('\n')
  expect(readmeCommands(markdown)).toEqual({
    inClone: ['npm start', 'npm test', 'npm run check', 'npm run docs'],
    ofNewGame: ['npm run new -- ../game', 'cd ../game'],
  })
})

it('finds commands of both kinds in the README', () => {
  const { inClone, ofNewGame } = readmeCommands()
  expect(inClone).toContain('npm start')
  expect(ofNewGame).toContain('npm install')
})

it('passes further arguments through npm', () => {
  expect(withArguments('npm start', '--port', '1').join(' ')).toBe('npm start -- --port 1')
  expect(withArguments('npm start -- --dev', '--port', '1').join(' ')).toBe('npm start -- --dev --port 1')
})

/** `npm run check` compiles the same page with the types of Phaser 4. */
import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'

const pathOf = (path: string) => fileURLToPath(new URL(path, import.meta.url))

it('the page also compiles with the types of Phaser 3', () => {
  const tsc = [pathOf('../../../node_modules/typescript/bin/tsc'), '-p', pathOf('tsconfig.phaser3.json'), '--listFiles']
  const files = execFileSync(process.execPath, tsc, { encoding: 'utf8' })
  expect(files.match(/\w+(?=.types.phaser\.d\.ts)/g)).toEqual(['phaser3'])
})

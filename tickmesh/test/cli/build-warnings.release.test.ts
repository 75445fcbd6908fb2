import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { EXPORTS, projectWith, textIn } from './project-files.ts'

it('build says what it cannot copy, and keeps what only Node reads out of the page', async () => {
  const project = projectWith({
    'src/answers.txt': 'only for the server',
    'src/scores.json': '[]',
    'tls.key': 'hush',
    'src/server.ts': `${EXPORTS}import { readFileSync, writeFileSync } from 'node:fs'
      writeFileSync(new URL('./scores.json', import.meta.url), import.meta.env.TOKEN)
      readFileSync(new URL('../tls.key', import.meta.url))
      readFileSync(new URL('./later.json', import.meta.url))
      readFileSync('src/answers.txt')`,
  })
  const read = "(await import('node:fs')).readFileSync(new URL('./answers.txt', import.meta.url))"
  project.change('src/game.ts', 'export const bots', `console.log(async () => ${read})\nexport const bots`)
  const nameOfBuild = async () => {
    const build = project.run('build')
    expect(await build.exited).toBe(0)
    for (const text of [
      'scores.json" is written',
      'key" may be secret',
      'later.json" does not',
      'process.env.TOKEN',
      'only dist',
    ])
      expect(build.text()).toContain(text)
    return /build: "(\w+)"/.exec(textIn(project, 'dist/server'))?.[1]
  }
  const first = await nameOfBuild()
  expect(readdirSync(join(project.folder, 'dist/server/files/src'))).toEqual(['answers.txt'])
  expect(/only for the server|b25seSBmb3IgdGhl/.test(textIn(project, 'dist/page'))).toBe(false)
  project.write({ 'src/answers.txt': 'other answers' })
  expect(await nameOfBuild()).not.toBe(first)
})

it.each([
  ['without effects', {}],
  ['with effects', { 'src/server.ts': `${EXPORTS}import fs from 'node:fs'\nfs.writeFileSync('ran', '')` }],
])('build finds a wrong definition beside server code %s', async (_name, files) => {
  const project = projectWith(files)
  project.change('src/game.ts', 'tickRate: 30', 'tickRate: -1')
  const build = project.run('build')
  expect(await build.exited).toBe(1)
  expect(build.text()).toMatch(/would not start\.\nsrc\/game\.ts:\d+:\d+: BAD_DEFINITION.*tickRate/)
  expect(existsSync(join(project.folder, 'ran'))).toBe(false)
})

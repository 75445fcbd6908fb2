/** A page behaves the same in Chromium under `tickmesh dev` and after `build` and `start`. */
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { launchHeadlessShell } from '../../../scripts/rigs/launch-headless-shell.ts'
import { rounds } from '../../../scripts/rigs/rounds.ts'
import { prebundle } from './prebundle.ts'
import { SampleProject } from './sample-project.ts'

const PAGE = `
import { join } from 'tickmesh/client'
import { game } from './game.ts'

const attempt = async (run) => { try { return await run() } catch (error) { return error.message } }
const room = await join(game, 'tickmesh')
document.querySelector('button').click()
console.log('result', JSON.stringify({
  greeting: room.attributes.greeting,
  map: await (await fetch(MAP)).text(),
  missing: [(await fetch('none.png')).status, (await fetch(import.meta.env.BASE_URL + 'assets/x.js')).status],
  inline: window.inline === true,
  clicked: window.clicked === true,
  evaluates: (await attempt(() => new Function('return true')())) === true,
  otherHost: await attempt(async () => (await join(game, 'ws://127.0.0.1:' + location.port)).attributes.greeting),
}))
`
const ORDINARY = { inline: true, clicked: true, evaluates: true, otherHost: 'hello' }
const STRICT = {
  inline: false,
  clicked: false,
  evaluates: false,
  otherHost: expect.stringContaining('content security policy'),
}

describe.each(['dev', 'start'])('under tickmesh %s', (command) => {
  const cases = [
    {
      what: 'a page plays under its base',
      base: '/boats/',
      path: '/boats/room/final',
      page: "{ frameAncestors: ['https://a.example'] }",
      expected: ORDINARY,
    },
    {
      what: 'the strict policy holds, and names itself as the cause',
      base: './',
      path: '/a/b/',
      page: '{ allow: [] }',
      expected: STRICT,
    },
    // The first case has an ordinary page, too, and the second has a link.
    { what: 'an ordinary page plays behind a link', base: './', path: '/room/final', page: '', expected: ORDINARY },
  ]
  it.each(cases.slice(0, rounds(2, 3)))('$what', async ({ base, path, page, expected }) => {
    const project = new SampleProject()
    onTestFinished(() => project.remove())
    const file = (name: string) => join(project.folder, name)
    mkdirSync(file('public'))
    writeFileSync(file('public/map.txt'), 'desert')
    writeFileSync(
      file('vite.config.mjs'),
      `export default { base: '${base}', build: { outDir: 'www' }, ${prebundle()} }`,
    )
    writeFileSync(file('src/page.ts'), PAGE.replace('MAP', `'${base}map.txt'`))
    appendFileSync(file('index.html'), '<script>inline = true</script><button onclick="clicked = true"></button>')
    if (page !== '') appendFileSync(file('src/game.ts'), `export const page = ${page}\n`)
    if (command === 'start') {
      const build = project.run('build')
      expect([await build.exited, build.text()]).toEqual([0, expect.stringContaining('Built www and dist/server')])
      // An image has only `dist`.
      rmSync(file(base === './' ? 'www' : 'dist/page/index.html'), { recursive: true })
    }
    const [, port] = await project.run(command, '--port', '0').prints(/http:\/\/localhost:(\d+)/)
    const browser = await launchHeadlessShell()
    onTestFinished(() => browser.close())
    const tab = await browser.newPage()
    const lines: string[] = []
    tab.on('console', (line) => lines.push(line.text()))
    tab.on('pageerror', (error) => lines.push(error.message))
    await tab.goto(`http://localhost:${port}${path}`)
    await expect.poll(() => lines.join('\n'), { timeout: 40_000 }).toContain('result {')
    const result = JSON.parse(lines.find((line) => line.startsWith('result '))?.slice('result '.length) ?? '')
    expect(result).toEqual({ greeting: 'hello', map: 'desert', missing: [404, 404], ...expected })
    if (command === 'dev') expect(lines).toContain('[vite] connected.')
    // Only the author's own inline script is blocked, and not those of Vite's plugins.
    expect(lines.filter((line) => /inline script/.test(line))).toHaveLength(expected.inline ? 0 : 1)
  })
})

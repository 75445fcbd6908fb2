/** Firefox and WebKit play the football starter as players get it: built, and served by `tickmesh start`. */
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, it, onTestFinished } from 'vitest'
import { inOtherBrowsers, resultOfPage } from '../../../scripts/rigs/launch-other-browser.ts'
import { SampleProject } from './sample-project.ts'

const TURNS = 3
/** The server sends 20 snapshots a second. */
const SNAPSHOTS = 300

let project: SampleProject | undefined
afterAll(() => project?.remove())

async function buildFootball(): Promise<SampleProject> {
  project = new SampleProject(new URL('../../../examples/starters/football', import.meta.url), ['@dimforge', 'phaser'])
  copyFileSync(new URL('football-player.ts', import.meta.url), join(project.folder, 'src', 'player.ts'))
  project.change('src/page.ts', 'import ', "import { playAndReport } from './player.ts'\nimport ")
  project.change('src/page.ts', 'stage.play(room)', `stage.play(room)\nplayAndReport(room, ${TURNS}, ${SNAPSHOTS})`)
  // The page posts its report to another port.
  project.change(
    'src/server.ts',
    'export { game }',
    "export { game }\nexport const page = { allow: ['http://127.0.0.1:*'] }",
  )
  const building = project.run('build')
  expect(await building.exited, building.text()).toBe(0)
  return project
}

/** Both browsers get the same build. */
let built: Promise<SampleProject> | undefined

inOtherBrowsers((browser) => {
  it('a page moves its player in a match against bots, and no checksum is wrong', { timeout: 240_000 }, async () => {
    built ??= buildFootball()
    const server = (await built).run('start', '--port', '0', '--host', '127.0.0.1', '--no-keep-matches')
    onTestFinished(() => void server.process.kill('SIGKILL'))
    const [, url = ''] = await server.prints(/The game is at (\S+)\n/)
    const report = (await resultOfPage(browser, url)) as Record<string, number>
    expect(report).toMatchObject({ wrongChecksums: 0, noticesWrongBit: true })
    expect(report.turns).toBeGreaterThanOrEqual(TURNS)
    expect(report.snapshots).toBeGreaterThanOrEqual(SNAPSHOTS)
  })
})
